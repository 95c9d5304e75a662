import { expect, it } from 'vitest'
import { AzureBed, D4 } from '../../support/azure/azure-bed.ts'
import { eventsOn, untilEvent } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { aVolume, onlyWhere } from '../../support/rollout/local-volumes.ts'

const LABEL = 'node.kubernetes.io/instance-type'
const TO_HUGE = { pools: { worker: { offering: 'huge' } } }

describeRollout('a resized node', { keepsWorker: true }, (bed) => {
  const azure = new AzureBed(bed)
  const labelOf = async (name: string): Promise<string | undefined> => (await bed.node(name)).metadata.labels?.[LABEL]
  const doneWith = (text: string): object => ({
    kind: 'completed',
    result: { warnings: expect.arrayContaining([expect.stringContaining(text)]) },
  })

  async function start(workers: number, oddity: object): Promise<void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
    const machine = `w-${workers}`
    bed.cluster.cloud.onRequest({ call: 'start', machine }, () => bed.cluster.kubelets.script(machine, oddity))
  }

  it('CKS-18 fails with a small part of its memory, and nothing claims a restore or another failed node', async () => {
    await start(2, { usesOnly: { memoryMiB: 5000 } })
    bed.expiresAt = /gets only/

    expect(await bed.roll(TO_HUGE)).toMatchObject({
      type: 'VerifyFailed',
      message: expect.stringContaining("31 % of its machine's memory"),
    })
    const undo = await (await bed.startType('planRollout', bed.spec({ undo: true, nodes: ['w-2'] }))).result()

    expect(undo.skipped).toMatchObject([{ name: 'w-1', why: 'it is part of a failed change, and is not selected' }])
    await untilEvent(bed, 'w-2', 'NoderollVerifyFailed')
    expect((await eventsOn(bed, 'w-2')).filter((reason) => /Restoring|Started/.test(reason))).toEqual([
      'NoderollStarted',
    ])
  })

  it('gets the label of its new size, and a warning about missing CPUs', async () => {
    await start(1, { usesOnly: { cpu: 4 } })

    expect(await bed.roll(TO_HUGE)).toMatchObject(doneWith("w-1 gets only 50 % of its machine's CPUs"))
    expect(await labelOf('w-1')).toBe('huge')
  })

  it('keeps a label that a pod needs, and the result has the command', async () => {
    await start(1, {})
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: { [LABEL]: 'small' } })

    expect(await bed.roll(TO_HUGE)).toMatchObject(doneWith(`kubectl label node w-1 --overwrite ${LABEL}=huge`))
    expect(await labelOf('w-1')).toBe('small')
  })

  it('whose kubelet stays away fails with the names of its state files', async () => {
    await start(1, { cannotReachApiServer: true })
    bed.expiresAt = /new boot id/

    expect(await bed.roll(TO_HUGE)).toMatchObject({
      message: expect.stringMatching(/journalctl -u kubelet.*cpu_manager_state.*memory_manager_state/s),
    })
  })

  it("keeps a volume on Azure's temporary disk, until the spec accepts its loss", async () => {
    await azure.startCluster({ workers: 1 })
    await bed.startWorker()
    const roll = async (more: object = {}): Promise<object> =>
      bed.endOf(await bed.start(azure.spec({ pools: { worker: { offering: D4 } }, ...more })))
    const volume = aVolume('db', { local: { path: '/mnt/db' }, ...onlyWhere('kubernetes.io/hostname', 'w-1') })
    bed.beforeStep = async (step) => {
      if (step === 'drainNode') await bed.kube.api.call('POST', '/api/v1/persistentvolumes', volume)
    }
    const message = expect.stringMatching(/temporary disk.*claim shop\/db/)

    expect(await roll()).toMatchObject({ type: 'PreflightFailed', message })
    expect(await roll()).toMatchObject({ type: 'SettingsRefused', message })
    expect(azure.acts()).toEqual([])
    expect(await roll({ acceptDataLoss: { volumes: ['db'] } })).toMatchObject({ kind: 'completed' })
    expect(await labelOf('w-1')).toBe(D4)
  })
})
