import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import type { ArmFaultEffect } from '../../../simulation/arm/arm-faults.ts'
import type { AzureVmMachines } from '../../../src/providers/azure-vm/machines.ts'
import { jobFor, runner, worldOf } from '../../support/azure/saga.ts'
import { addVm, machinesOn, startArm } from '../../support/azure/stand-in.ts'
import { kindOf, signal, theMachine } from '../machines-contract.ts'

const wants = { offerings: [], rootDiskGiB: null, affinityGroups: null }
const answer = (status: number, retryAfterSeconds: number): ArmFaultEffect => ({
  ...{
    kind: 'answer',
    status,
    retryAfterSeconds,
    error: { code: 'OperationNotAllowed', message: 'not now' },
  },
})

describe('Azure VMs while the sizes of the region cannot be listed', () => {
  let arm: ArmCloud
  let machines: AzureVmMachines

  beforeEach(async () => {
    arm = await startArm({ delays: { startMs: 100 } })
    machines = machinesOn(arm)
    addVm(arm, 'w-1', { power: 'deallocated' })
  })
  afterEach(() => arm.close())

  const asked = () => arm.log.all().filter(({ call }) => call === 'skus').length

  it.each([
    ['throttles the request', answer(429, 600)],
    ['returns an error', answer(503, 0)],
  ])('B26 are started, with a single request for the sizes, if Azure %s', async (_, effect) => {
    arm.faults.add({ call: 'skus', count: null, effect })
    const machine = await theMachine(machines, 'w-1')

    expect(machine).toMatchObject({ power: 'stopped', offering: 'Standard_D2s_v3', cpu: null })
    expect(await runner(worldOf(machines))('startMachine', jobFor(machine, wants))).toEqual({
      kind: 'running',
    })

    expect(arm.vm('w-1').power).toBe('running')
    expect(asked()).toBe(1)
  })

  it('CKS-00 are not listed: the provider reports Azure as unreachable', async () => {
    arm.faults.add({ call: 'skus', count: null, effect: answer(503, 0) })

    expect(await kindOf(machines.list(signal()))).toBe('unreachable')
  })
})
