import { expect, it } from 'vitest'
import { bootLossesInPlan } from '../../../src/activities/plan/boot-losses-in-plan.ts'
import type { PlanInput } from '../../../src/activities/plan/check-input.ts'
import { PortError } from '../../../src/ports/errors.ts'

it('names a host that the plan could not read, beside the losses of the others', async () => {
  const hostState = async (id: string) => {
    if (id === 'w-2') throw new PortError('unreachable', 'no route')
    return { notInBoot: [{ kind: 'mount', name: '/data' }] }
  }
  const input = {
    step: { connections: { machines: { os: { hostState } } }, attempt: new AbortController() },
    spec: { job: { reboot: 'always' }, limits: {} },
    works: ['w-1', 'w-2'].map((name) => ({
      how: 'roll',
      member: { node: { name }, machine: { id: name, name, host: { bootId: 'a' } } },
    })),
  }

  expect(await bootLossesInPlan(input as unknown as PlanInput)).toMatchObject([
    { code: 'lostInReboot', subject: '/data' },
    { code: 'bootLossesUnknown', subject: 'w-2' },
  ])
})
