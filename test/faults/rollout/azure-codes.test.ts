import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { ArmCallName } from '../../../simulation/arm/arm-calls.ts'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import { signal, theMachine } from '../../providers/machines-contract.ts'
import { CODES, type CodeRow } from '../../support/azure/error-codes.ts'
import { restartHere } from '../../support/azure/restart-here.ts'
import { jobFor, runner, steps, worldOf } from '../../support/azure/saga.ts'
import { addVm, GROUP, machinesOn, startArm } from '../../support/azure/stand-in.ts'

/** Runs the activities of a machine change in this process, without Temporal. */
vi.mock('../../../src/workflows/steps.ts', async () => {
  const { stepHere } = await import('../../support/azure/saga.ts')
  return { SLACK_SECONDS: 120, step: stepHere }
})

const OLD = 'Standard_D2s_v3'
const NEW = 'Standard_D4s_v3'

/** The steps that change a VM, in order. `ACTS` contains the Azure request of each step, in the same order. */
const STEPS = ['stop', 'setGroup', 'resize', 'growDisk', 'start'] as const
type StepName = (typeof STEPS)[number]
const ACTS = ['deallocate', 'updateVm', 'updateVm', 'updateDisk', 'start']

describe('a change of an Azure VM', () => {
  let arm: ArmCloud
  let rows = 0

  beforeAll(async () => {
    arm = await startArm({ retryAfterSeconds: 0 })
    arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' })
  })
  afterAll(() => arm.close())

  const table = CODES.flatMap((row) => STEPS.map((at) => ({ ...row, at })))

  it.each(table)('leaves the VM running with the new or the old size after $code ($where) at step $at', async (row) => {
    const name = `w-${++rows}`
    addVm(arm, name, { size: OLD, osDiskGiB: 64 })
    const machines = machinesOn(arm)
    steps.run = runner(worldOf(machines))
    const wants = { offerings: [NEW], rootDiskGiB: 100, affinityGroups: ['ppg-a'] }
    const job = jobFor(await theMachine(machines, name), wants)
    strike(name, row)

    const outcome = await restartHere(job)

    const acts = (effective: boolean) =>
      arm.log
        .acts(effective)
        .filter((act) => act.endsWith(` ${name}`))
        .map((act) => act.split(' ')[0])
    const machine = await machines.get(name, signal())
    expect({ outcome, effective: acts(true), sent: acts(false).length, machine }).toMatchObject(
      expected(row.class, row.at),
    )
    arm.faults.clear()
    arm.log.clear()
  })

  /**
   * Simulates an error in the Azure request that the step `at` sends. If `where` is `poll`, the error occurs in the
   * first poll of the operation instead.
   */
  function strike(vm: string, { at, where, effect }: CodeRow & { at: StepName }): void {
    const call = {
      stop: 'deallocate',
      resize: 'updateVm',
      growDisk: 'updateDisk',
      setGroup: 'updateVm',
      start: 'start',
    } as const
    const size = at === 'resize' ? { size: NEW } : {}
    const arrange = () => {
      if (where !== 'poll') return arm.faults.add({ vm, call: call[at], ...size, effect, count: 1 })
      return onNext(vm, call[at], () => arm.faults.add({ vm, call: 'operation', effect, count: 1 }))
    }
    // Both `setGroup` and `resize` send `updateVm`. Add the fault after the request of `setGroup`.
    if (at === 'resize') onNext(vm, 'updateVm', arrange)
    else arrange()
  }

  function onNext(vm: string, call: ArmCallName, then: () => void): void {
    const off = arm.onRequest({ vm, call }, () => {
      off()
      then()
    })
  }
})

function expected(type: CodeRow['class'], at: StepName): object {
  const index = STEPS.indexOf(at)
  const asWanted = { power: 'running', offering: NEW, rootDiskGiB: 100, affinityGroups: [{ name: 'ppg-a' }] }
  const asBefore = { power: 'running', offering: OLD, affinityGroups: [] }
  const all = ACTS.length
  if (type === 'look') return { outcome: 'done', effective: ACTS, sent: all, machine: asWanted }
  if (type === 'again' || type === 'onceMore')
    return { outcome: 'done', effective: ACTS, sent: all + 1, machine: asWanted }

  const failed = type === 'capacity' ? 'CapacityUnavailable' : 'MachineFailed'
  if (at === 'stop') return { outcome: `${failed} at stop`, effective: [], sent: 1, machine: asBefore }
  const back = [...(index >= 2 ? ['updateVm'] : []), ...(index >= 3 ? ['updateVm'] : []), 'start']
  const done = ACTS.slice(0, index)
  return {
    outcome: `${failed} at ${at === 'start' ? 'start' : 'resize'}, asBefore`,
    effective: [...done, ...back],
    sent: index + 1 + back.length,
    machine: asBefore,
  }
}
