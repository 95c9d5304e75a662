import { expect, it } from 'vitest'
import { offerings } from '../../support/open-change/bad-change.ts'
import { leftOpenBy } from '../../support/open-change/ends.ts'
import { patchNode, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { BED, Living, REBOOT, RESIZE } from './living.ts'

const NAMES_IT = { result: { outcome: 'done', skipped: [{ name: 'w-2', why: expect.stringContaining('is down') }] } }
const NO_START = {
  call: 'start',
  machine: 'w-2',
  effect: { kind: 'operationFails', message: 'the disk is lost' },
  count: null,
} as const

describeRollout('a dead machine', BED, (bed) => {
  const ops = new Living(bed)
  const otherStops = (): string[] => ops.stops().filter((name) => name !== 'w-2')
  const exclude = () => patchNode(bed, 'w-2', { metadata: { annotations: { 'noderoll.io/exclude': 'dead' } } })

  async function dieIn(spec: typeof RESIZE | typeof REBOOT): Promise<void> {
    await ops.start()
    ops.atStopOf('w-2', async () => {
      bed.cluster.kubelets.script('w-2', { neverReady: true })
      bed.expiresAt = /^verifyHealth/
    })
    expect(await ops.run(spec), ops.said).toBe('VerifyFailed')
    bed.expiresAt = null
  }

  async function deleteNode(): Promise<void> {
    bed.cluster.kubelets.script('w-2', { doesNotRegister: true })
    await ops.api.ok('DELETE', '/api/v1/nodes/w-2')
  }

  it('is accepted once, is named in each result, and is included again when it is Ready', async () => {
    await dieIn(REBOOT)
    await ops.accept()

    for (const spec of [REBOOT, REBOOT, RESIZE]) {
      await ops.run(spec)
      expect([ops.last, leftOpenBy(ops.last)], ops.said).toMatchObject([NAMES_IT, []])
    }
    expect(ops.stops()).toEqual(['w-1', 'w-2', 'w-3', 'w-1', 'w-3', 'w-1', 'w-3'])
    bed.cluster.kubelets.script('w-2', { neverReady: false })
    await untilReadiness(bed, 'w-2', true)

    expect([await ops.run(RESIZE), ops.large(), await ops.cordoned()], ops.said).toEqual(['done', 3, []])
    expect((await bed.record())?.deadMachines).toBe('[]')
  })

  it('that never starts again stops no later job after its acceptance', async () => {
    await ops.start()
    await ops.workload('DaemonSet', 'agent', 3)
    await ops.workload('Deployment', 'web', 3)
    bed.cluster.cloud.faults.add(NO_START)
    await ops.run(RESIZE)

    expect(await ops.acceptUntilDone(RESIZE, 1), ops.said).toEqual(['done'])
    await ops.run(REBOOT)

    expect([ops.last, otherStops()], ops.said).toMatchObject([NAMES_IT, ['w-1', 'w-3', 'w-1', 'w-3']])
  })

  it.each(['skipNodes', 'the annotation'])('that was dead before needs no acceptance with %s', async (way) => {
    await ops.start()
    await ops.die('w-2')
    ops.atStopOf('w-2', async () => {
      bed.expiresAt = /^verifyHealth/
    })
    expect(await ops.run({ ...REBOOT, preflight: { tolerateUnready: 1 } }), ops.said).toBe('VerifyFailed')
    bed.expiresAt = null

    if (way === 'the annotation') await exclude()
    const end = await ops.run({ ...REBOOT, ...(way === 'skipNodes' && { skipNodes: ['w-2'] }) })

    expect([end, otherStops()], ops.said).toEqual(['done', ['w-1', 'w-3']])
  })

  it.each([
    ['deleted', deleteNode],
    ['excluded', exclude],
  ])('that the provider has deleted blocks nothing once its Node is %s', async (_, giveUp) => {
    await dieIn(RESIZE)
    bed.cluster.cloud.removeMachine('w-2')
    await ops.run(RESIZE)
    expect(ops.said).toMatch(/^SettingsRefused.*kubectl delete node/s)

    await giveUp()

    expect([await ops.run(RESIZE), offerings(bed)], ops.said).toEqual(['done', ['large', 'large']])
  })

  it('can be accepted after the deletion of its Node', async () => {
    await dieIn(RESIZE)
    await deleteNode()

    await ops.acceptUntilDone(RESIZE, 1)

    expect([ops.last, otherStops()], ops.said).toMatchObject([NAMES_IT, ['w-1', 'w-3']])
  })
})
