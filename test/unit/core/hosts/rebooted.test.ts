import { expect, it } from 'vitest'
import { hasRebooted } from '../../../../src/core/cluster/reach.ts'
import { newChange } from '../../../../src/core/model/change.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import { ACTED, aWorker, onHost } from '../../../support/builders.ts'

it.each([
  ['has not rebooted if it has the boot id in the mark of its Node', 'b1', false],
  ['has rebooted if it has a new boot id', 'b2', true],
])('a host for which the boot id of another host is stored %s', (_, bootId, expected) => {
  const marks = { ...ACTED, acting: ACTED.acting && { ...ACTED.acting, act: 'reboot' } }
  const member = aWorker('w-1', { machine: { host: onHost({ bootId }) }, node: { marks } })
  const change = { ...newChange('worker', 'reboot', ''), due: { [keyOf(member.machine.id)]: 'of-w-2' } }

  expect(hasRebooted(change, member)).toBe(expected)
})
