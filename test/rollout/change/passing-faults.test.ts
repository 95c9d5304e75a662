import { expect, it } from 'vitest'
import { AzureBed, D2, D4 } from '../../support/azure/azure-bed.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { makeChangeBad } from '../../support/open-change/bad-change.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

const WITHOUT_SPARES = {
  pools: { worker: { maxSurge: 0, maxUnavailable: 1, imageVersion: '13.2.0' } },
  verify: { timeout: '4s', settle: 0 },
  machineTimeout: '4s',
}

describeRollout('a fault of the provider that passes', { keepsWorker: true }, (bed) => {
  const [vms, sets] = [new AzureBed(bed), new ScaleSetBed(bed)]

  it('leaves no VM off after five failed starts', async () => {
    await vms.startCluster({ workers: 2 })
    const error = { code: 'InternalExecutionError', message: 'Please retry later.' }
    vms.arm.faults.add({ vm: 'w-1', call: 'start', count: 5, effect: { kind: 'operationFails', error } })
    await bed.startWorker()

    const end = await vms.roll({ pools: { worker: { offering: D4 } } })

    expect(outcomeOf(end)).toBe('MachineFailed')
    expect(vms.arm.vm('w-1'), sayEnd(end)).toMatchObject({ power: 'running', size: D2 })
    expect(isCordoned(await bed.node('w-1'))).toBe(false)
  })

  it('lets each retry replace the instance that has not joined, and no old one before that', async () => {
    await sets.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    makeChangeBad(bed, ({ name }) => /[23]$/.test(name), { doesNotRegister: true })

    const failed = [await sets.roll(WITHOUT_SPARES), await sets.roll(WITHOUT_SPARES)]
    const between = sets.nodeNames()
    const end = await sets.roll({ pools: WITHOUT_SPARES.pools, verify: { timeout: '10s', settle: 0 } })

    expect(failed.map(outcomeOf)).toEqual(['VerifyFailed', 'VerifyFailed'])
    expect(between).toEqual(['workers000001', 'workers000003'])
    expect([outcomeOf(end), sets.nodeNames()], sayEnd(end)).toEqual(['done', ['workers000004', 'workers000005']])
  })

  it('keeps an instance that has not joined if an administrator has protected it', async () => {
    await sets.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    makeChangeBad(bed, ({ name }) => name === 'workers000002', { doesNotRegister: true })
    await sets.roll(WITHOUT_SPARES)
    for (const { instance } of sets.arm.scaleSets.instances('workers').slice(-1))
      instance.protection = { protectFromScaleIn: true, protectFromScaleSetActions: false }

    const end = await sets.roll(WITHOUT_SPARES)

    expect([outcomeOf(end), sets.machines()]).toEqual(['VerifyFailed', ['workers/1', 'workers/2']])
  })

  it('names the instances that stay protected if Azure refuses a new one in the cleanup', async () => {
    await sets.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    const effect = { kind: 'answer', status: 403, error: { code: 'RequestDisallowedByPolicy', message: 'no' } } as const
    let drains = 0
    bed.beforeStep = async (activity) => {
      if (activity === 'drainNode' && ++drains === 2)
        sets.arm.faults.add({ call: 'updateScaleSet', count: null, effect })
    }

    const end = await sets.roll({ pools: WITHOUT_SPARES.pools })

    expect(sets.protectedMachines(), sayEnd(end)).toEqual(['workers/2'])
    expect(JSON.stringify(end)).toContain('still protects workers000002 from scale-in')
    sets.arm.faults.clear()
    expect([outcomeOf(await sets.roll({ pools: WITHOUT_SPARES.pools })), sets.protectedMachines()]).toEqual([
      'done',
      [],
    ])
  })
})
