import { expect, it } from 'vitest'
import { follow, remedyOf } from '../../support/open-change/remedies.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'
import { BED, Living, RESIZE } from './living.ts'

const SHORT = { ...RESIZE, workloads: { timeout: '3s' }, checkInterval: '1s' }
const CANARY = { ...SHORT, stages: [{ nodes: 1, soak: '2s' }] }

describeRollout('disk pressure', BED, (bed) => {
  const ops = new Living(bed)

  async function setPressure(node: string, hasDiskPressure = true) {
    bed.cluster.kubelets.script(node, { hasDiskPressure })
    const isTainted = async () => JSON.stringify((await bed.node(node)).spec).includes('disk-pressure')
    await waitUntil(async () => (await isTainted()) === hasDiskPressure, { for: 'the taint' })
  }

  it.each([
    ['verifyHealth', 1, SHORT, 'VerifyFailed', 1],
    ['checkSoak', 1, CANARY, 'SoakFailed', 1],
    ['chooseNodes', 2, SHORT, 'PreflightFailed', 1],
    ['awaitWorkloads', 1, SHORT, 'VerifyFailed', 3],
    ['release', 1, SHORT, 'VerifyFailed', 3],
  ])('CKS-18 stops the rollout if it begins on a changed node before %s', async (step, nth, spec, type, changed) => {
    await ops.start()
    beforeNth(bed, step, nth, () => setPressure('w-1'))
    bed.expiresAt = /disk-pressure/

    expect([await ops.run(spec), ops.large()], ops.said).toEqual([type, changed])
    expect([ops.said, (await bed.record())?.state]).toEqual([expect.stringContaining('disk-pressure'), 'Alert'])
  })

  it('stops each retry until it is accepted', async () => {
    await ops.start()
    beforeNth(bed, 'checkSoak', 1, () => setPressure('w-1'))
    expect([await ops.run(CANARY), await ops.run(CANARY), ops.large()]).toEqual(['SoakFailed', 'SoakFailed', 1])

    expect(await ops.run(await follow(bed, remedyOf(ops.last, 'accept'), CANARY)), ops.said).toBe('done')
  })

  it('stops corrected settings at the same node if they do not end it', async () => {
    await ops.start()
    beforeNth(bed, 'checkSoak', 1, () => setPressure('w-1'))
    expect(await ops.run(CANARY)).toBe('SoakFailed')
    bed.expiresAt = /disk-pressure/

    const end = await ops.run({ ...CANARY, pools: { worker: { offering: 'large', rootDiskGiB: 200 } } })

    expect([end, ops.large()], ops.said).toEqual(['VerifyFailed', 1])
  })

  it('stops nothing if the node had it before', async () => {
    await ops.start()
    await setPressure('w-1')

    expect([await ops.run(CANARY), ops.large()], ops.said).toEqual(['done', 3])
  })

  it('stops nothing if it passes', async () => {
    await ops.start()
    let checks = 0
    bed.beforeStep = async (step) => {
      if (step === 'checkSoak') await setPressure('w-1', ++checks === 1)
    }

    expect(await ops.run(CANARY), ops.said).toBe('done')
  })
})
