import { expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS as EXCLUDE } from '../../../src/core/model/node.ts'
import { patchNode, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { DISRUPT, marksLeft, release, releaseAgain } from '../../support/rollout/releases.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { makeNotReady } from '../../support/rollout/story-world.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'

useTimeSkipping()

describeRollout('releaseCluster on nodes in different states', {}, (bed) => {
  const NAMES = [
    'rebooted',
    'untouched',
    'foreign',
    'acting',
    'failed',
    'down',
    'busy',
    'unready',
    'garbled',
    'cordoned',
  ]
  const SHOWN = { unschedulable: true, marks: 0 }

  it('CKS-21 uncordons the healthy marked nodes, keeps the others cordoned, and writes nothing if it runs again', async () => {
    const { cloud, kubelets } = await bed.startCluster({ workers: 0 })
    for (const name of NAMES) cloud.addMachine({ cluster: CLUSTER, name, type: 'worker', offering: 'small' })
    await kubelets.untilReady(NAMES)
    await bed.startWorker()
    await bed.roll({ rollout: false, pools: { worker: {} } })
    bed.cluster.cloud.machine('untouched').offering = 'huge'
    const mark = async (name: string, of: Parameters<typeof marksLeft>[1]) =>
      patchNode(bed, name, {
        metadata: {
          annotations: { ...marksLeft(await bed.node(name), of), [DISRUPT]: 'true' },
          labels: { [EXCLUDE]: '' },
        },
        spec: { unschedulable: true },
      })
    await mark('rebooted', { boot: 'old', acting: true })
    await mark('untouched', { boot: 'same' })
    await mark('foreign', { boot: 'same', ours: false })
    await mark('acting', { boot: 'same', acting: true })
    await mark('failed', { boot: 'old', acting: true, failure: true })
    await mark('down', { boot: 'same' })
    await mark('busy', { boot: 'same' })
    await mark('unready', { boot: 'old', acting: true })
    await patchNode(bed, 'garbled', {
      metadata: { annotations: { [MARK_KEYS.attempt]: '{' } },
      spec: { unschedulable: true },
    })
    await patchNode(bed, 'cordoned', {
      spec: { unschedulable: true, taints: [{ key: 'theirs', effect: 'NoSchedule' }] },
    })
    await patchNode(bed, 'untouched', { metadata: { annotations: { 'team.example/note': 'keep' } } })
    cloud.crash('down')
    bed.cluster.cloud.machine('busy').operation = 'op-of-somebody'
    await makeNotReady(bed, 'unready')
    await untilReadiness(bed, 'down', false)

    const released = await release(bed)
    const again = await releaseAgain(bed)

    const nodes = new Map((await bed.nodes()).map((node) => [node.metadata.name, node]))
    const shown = (name: string) => {
      const node = nodes.get(name)
      return {
        unschedulable: node?.spec.unschedulable ?? false,
        marks: node === undefined ? null : marksOf(node).length,
      }
    }
    expect(Object.fromEntries(NAMES.map((name) => [name, shown(name)]))).toEqual({
      rebooted: { unschedulable: false, marks: 0 },
      untouched: { unschedulable: false, marks: 0 },
      foreign: SHOWN,
      acting: { unschedulable: true, marks: 3 },
      failed: { unschedulable: true, marks: 4 },
      down: { unschedulable: true, marks: 2 },
      busy: { unschedulable: true, marks: 2 },
      unready: { unschedulable: true, marks: 3 },
      garbled: { unschedulable: true, marks: 1 },
      cordoned: SHOWN,
    })
    expect([...released.givenBack].sort()).toEqual(['foreign', 'rebooted', 'untouched'])
    expect(Object.fromEntries(released.leftCordoned.map(({ name, why }) => [name, why]))).toEqual({
      acting: 'a rollout began to change its machine (stop), and the node has not restarted since',
      failed: 'the step "start" failed: no power',
      down: 'its machine is stopped',
      busy: expect.stringContaining('op-of-somebody'),
      unready: 'a rollout began to change its machine (stop); the node has restarted since, but is not ready',
      garbled: `the node has annotations that noderoll cannot read (${MARK_KEYS.attempt})`,
    })
    // noderoll must undo its own changes, and keep the annotations and taints that other clients have added.
    expect(nodes.get('untouched')?.metadata.labels).not.toHaveProperty([EXCLUDE])
    expect(nodes.get('untouched')?.metadata.annotations).toMatchObject({
      [DISRUPT]: 'false',
      'team.example/note': 'keep',
    })
    expect(nodes.get('cordoned')?.spec.taints).toContainEqual({ key: 'theirs', effect: 'NoSchedule' })
    expect(released).toMatchObject({ state: 'Alert', capacity: { machines: 10, cpu: 9 * 2 + 8 } })
    expect(await bed.record()).toMatchObject({
      state: 'Alert',
      capacity: JSON.stringify({ machines: 10, cpu: 26, memoryMiB: 9 * 4096 + 16384 }),
    })
    expect(again).toEqual([])
    expect(bed.acts(false)).toEqual([])
  })

  it.each<[string, 'Running' | 'Alert', () => unknown, RegExp | null]>([
    ['a healthy cluster', 'Running', () => undefined, null],
    [
      'a node that another client has cordoned',
      'Running',
      () => patchNode(bed, 'w-1', { spec: { unschedulable: true } }),
      null,
    ],
    ['one unhealthy etcd member of three', 'Running', () => sick('c-1'), null],
    ['a node outside all pools that is not Ready', 'Running', () => makeNotReady(bed, 'x-1'), null],
    [
      'two unhealthy etcd members of three',
      'Alert',
      () => [sick('c-1'), sick('c-2')],
      /etcd needs 2 of 3 voters to be healthy, but has only 1/,
    ],
    ['a machine that is off', 'Alert', () => bed.cluster.cloud.crash('w-1'), /machine of w-1 is stopped/],
    ['a deleted machine', 'Alert', () => bed.cluster.cloud.removeMachine('w-1'), /node w-1 has no machine/],
    ['a node that is not Ready', 'Alert', () => makeNotReady(bed, 'w-1'), /w-1 is not ready/],
    [
      'a node with an annotation of noderoll',
      'Alert',
      () => scribble('w-1'),
      /node w-1 still has noderoll annotations/,
    ],
    [
      'a node outside all pools with an annotation of noderoll',
      'Alert',
      () => scribble('x-1'),
      /node x-1 still has noderoll annotations/,
    ],
  ])('CKS-21 reports for %s the state %s', async (_, state, arrange, why) => {
    const { cloud, kubelets } = await bed.startCluster({ control: 3, workers: 0 })
    cloud.addMachine({ cluster: CLUSTER, name: 'w-1', type: 'worker', nodeLabels: { pool: 'a' } })
    cloud.addMachine({ cluster: CLUSTER, name: 'x-1', type: 'worker', nodeLabels: { pool: 'x' } })
    await kubelets.untilReady(['w-1', 'x-1'])
    await bed.startWorker()
    await bed.roll({
      rollout: false,
      pools: { control: {}, a: { type: 'worker', select: { labels: { pool: 'a' } } } },
    })
    await arrange()

    const released = await release(bed)
    const again = await releaseAgain(bed)

    expect(released.state).toBe(state)
    expect(released.unhealthy).toEqual(why === null ? [] : [expect.stringMatching(why)])
    expect(await bed.record()).toMatchObject({ state })
    expect(again).toEqual([])
  })

  const sick = (name: string) =>
    Object.assign(bed.cluster.cloud.machine(name).etcd ?? {}, { healthy: false, reason: 'disk' })
  const scribble = (name: string) => patchNode(bed, name, { metadata: { annotations: { [MARK_KEYS.failure]: '{' } } })
})
