import { afterEach, beforeEach, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import { challenge, MFA_LOGIN, tokenWith, useAzLogin } from '../../support/azure/az-login.ts'
import { addScaleSet, addVm, machinesOn, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { ended, signal } from '../machines-contract.ts'

const NAMES_LOGIN = expect.stringContaining(`run: ${MFA_LOGIN}`)

let arm: ArmCloud
beforeEach(async () => {
  arm = await startArm()
  addVm(arm, 'w-1')
})
afterEach(() => arm.close())

it.each([
  ['for MFA', challenge(), { kind: 'refused', message: NAMES_LOGIN }],
  ['with a command', challenge('$(id)', 'See https://aka.ms/MFAforAzure.'), { kind: 'refused', message: NAMES_LOGIN }],
  ['for a newer token', challenge(btoa('{"access_token":{"nbf":{"value":"1"}}}')), { kind: 'unreachable' }],
])('classifies a challenge %s', async (_, effect, error) => {
  await useAzLogin()
  arm.faults.add({ call: 'deallocate', count: null, effect })

  await expect(machinesOn(arm).stop('w-1', signal())).rejects.toMatchObject(error)
})

it.each(['opaque', tokenWith({}), tokenWith({ tid: 'not an id' })])(
  'names no tenant for the token %s',
  async (token) => {
    await useAzLogin(token)
    arm.faults.add({ call: 'deallocate', count: null, effect: challenge() })

    await expect(machinesOn(arm).stop('w-1', signal())).rejects.toThrow('run: az login --claims-challenge ')
  },
)

it('continues if the credential can answer the challenge', async () => {
  arm.faults.add({ call: 'deallocate', count: 1, effect: challenge() })
  const machines = machinesOn(arm)

  await ended(machines, await machines.stop('w-1', signal()))

  expect(arm.vm('w-1').power).toBe('deallocated')
})

it('reports no refusal if the request after the challenge loses its answer', async () => {
  arm.faults.add({ call: 'deallocate', count: 1, effect: challenge() })
  arm.faults.add({ call: 'deallocate', count: 1, effect: { kind: 'answerLost' } })

  await expect(machinesOn(arm).stop('w-1', signal())).rejects.toMatchObject({ kind: 'unreachable' })
})

it('lets only the start and the reads of a scale set wait for the login', async () => {
  await useAzLogin()
  addScaleSet(arm, 'web')
  const machines = scaleSetsOn(arm)
  const id = (await machines.list(signal())).machines[0]?.id ?? ''
  for (const call of ['powerOffInstances', 'startInstances'] as const)
    arm.faults.add({ call, count: null, effect: challenge() })

  await expect(machines.stop(id, signal())).rejects.toMatchObject({ kind: 'refused', message: NAMES_LOGIN })
  await expect(machines.start(id, signal())).rejects.toMatchObject({ kind: 'throttled', message: NAMES_LOGIN })
  arm.faults.add({ count: null, effect: challenge() })
  await expect(machines.get(id, signal())).rejects.toMatchObject({ kind: 'unreachable' })
})
