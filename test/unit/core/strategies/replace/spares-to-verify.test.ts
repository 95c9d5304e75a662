import { expect, it } from 'vitest'
import { sparesToVerify } from '../../../../../src/core/strategies/replace/spares-to-verify.ts'
import { aWorker } from '../../../../support/builders.ts'
import { CORDONED, NOT_READY } from './replace-pools.ts'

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

it.each([
  ['replaces it again', {}, false],
  ['has not selected it', { isUnselected: true } as const, true],
  ['skips it', { whySkipped: 'it has failed, and is not selected' }, true],
])('CKS-18 decides whether to verify an out-of-date replacement if the rollout %s', (_state, state, isVerified) => {
  const worker = aWorker('w-1')
  const behind = [{ kind: 'imageVersion', has: '13.2.0', wants: '13.3.0' }] as const
  const earlier = { ...worker, need: { ...worker.need, behind }, reach: 'touched' as const, ...state }

  expect(sparesToVerify([earlier], [])).toEqual(isVerified ? [earlier] : [])
})
