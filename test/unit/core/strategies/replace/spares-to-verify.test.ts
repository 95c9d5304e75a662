import { expect, it } from 'vitest'
import { sparesToVerify } from '../../../../../src/core/strategies/replace/spares-to-verify.js'
import { aWorker } from '../../../../support/builders.js'
import { CORDONED, NOT_READY } from './replace-pools.js'

it.each([
  ['is in service', {}, false, true],
  ['still boots', NOT_READY, false, false],
  ['was Ready only for a moment', NOT_READY, true, true],
  ['has lost its Node', { node: null }, true, true],
  ['has already failed its verification', CORDONED, true, false],
  ['is being deleted', { machine: { operation: 'deleting' } }, true, false],
])('CKS-18 decides whether to verify a new machine that %s', (_state, state, wasCounted, isVerified) => {
  const [healthy, other] = [aWorker('w-1'), aWorker('w-2', state)]

  const spares = sparesToVerify([other, healthy], wasCounted ? [other.machine.id] : [])

  expect(spares).toEqual(isVerified ? [healthy, other] : [healthy])
})
