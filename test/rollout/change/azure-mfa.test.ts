import { expect, it } from 'vitest'
import type { ArmCallName } from '../../../simulation/arm/arm-calls.ts'
import { challenge, MFA_LOGIN, useAzLogin } from '../../support/azure/az-login.ts'
import { AzureBed, D2, D4 } from '../../support/azure/azure-bed.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

const RESIZE = { pools: { worker: { offering: D4 } }, machineTimeout: '1m', batchTimeout: '5m' }
const REFUSED = { kind: 'failed', type: 'NotAllowed', message: expect.stringContaining(MFA_LOGIN) }

describeRollout('a rollout after az login without MFA', {}, (bed) => {
  const azure = new AzureBed(bed)

  async function demandMfa({ arm }: Pick<AzureBed, 'arm'>, ...calls: ArmCallName[]): Promise<void> {
    for (const call of calls) arm.faults.add({ call, count: null, effect: challenge() })
    await useAzLogin()
    await bed.startWorker()
  }

  async function expectInService(size: string): Promise<void> {
    expect(azure.arm.vm('w-1')).toMatchObject({ power: 'running', size })
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  }

  it.each(['deallocate', 'updateVm'] as const)('restores the node at the first refusal of %s', async (call) => {
    await azure.startCluster()
    await demandMfa(azure, call)

    expect(await azure.roll(RESIZE)).toMatchObject(REFUSED)
    expect(azure.arm.log.all().filter(({ status }) => status === 401)).toHaveLength(1)
    await expectInService(D2)

    azure.arm.faults.clear()
    expect(await azure.roll(RESIZE)).toMatchObject({ kind: 'completed' })
    await expectInService(D4)
  })

  it('shows the command while Azure also refuses the start, and starts the VM after the login', async () => {
    await azure.startCluster()
    await demandMfa(azure, 'updateVm', 'start')

    const handle = await bed.start(azure.spec(RESIZE))
    const isShown = async () => JSON.stringify(await handle.query('progress')).includes(`start w-1; run: ${MFA_LOGIN}`)
    await waitUntil(isShown, { for: 'the login command' })
    azure.arm.faults.clear()

    expect(await bed.endOf(handle)).toMatchObject(REFUSED)
    await expectInService(D2)
  })

  it('changes no instance if Azure refuses the model of a scale set', async () => {
    const scaleSets = new ScaleSetBed(bed)
    await scaleSets.startScaleSets({ workers: { capacity: 2 } })
    await demandMfa(scaleSets, 'updateScaleSet')

    expect(await scaleSets.roll(RESIZE)).toMatchObject(REFUSED)
    expect(scaleSets.acts()).toEqual([])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })
})
