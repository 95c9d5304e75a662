import { expect, it } from 'vitest'
import type { Fault } from '../../../simulation/cloud/faults.ts'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import type { FailureMark } from '../../../src/core/model/marks.ts'
import {
  eventsOn,
  expectAsFound,
  found,
  isCordoned,
  isReady,
  nodeWrites,
  untilEvent,
} from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const CHANGE = { offering: 'large', rootDiskGiB: 80, affinityGroups: ['spread-b'] }

describeRollout('a rollout in which a machine operation fails', { keepsWorker: true }, (bed) => {
  function faults(list: readonly Omit<Fault, 'machine'>[]): void {
    for (const fault of list) bed.cluster.cloud.faults.add({ machine: 'w-1', ...fault })
  }

  /** A fault that makes every start of the machine fail with a capacity error, for all offerings. */
  const NO_ROOM: Omit<Fault, 'machine'> = { call: 'start', effect: { kind: 'capacity' }, count: null }

  async function failureMark(name: string): Promise<FailureMark> {
    const { metadata } = await bed.node(name)
    return JSON.parse(metadata.annotations?.[MARK_KEYS.failure] ?? '{}')
  }

  const refused = { kind: 'status', status: 403, code: 'Forbidden', message: 'missing permission' } as const

  it.each<[string, { faults: Omit<Fault, 'machine'>[]; at: string; type: string; reason: RegExp }]>([
    [
      'the provider has no capacity to start the new size',
      {
        faults: [{ call: 'start', offering: 'large', effect: { kind: 'capacity' }, count: null }],
        at: 'start',
        type: 'CapacityUnavailable',
        reason: /no capacity to start w-1: no room for large here and now/,
      },
    ],
    [
      'the provider refuses to set the new size for lack of capacity',
      {
        faults: [{ call: 'setOffering', offering: 'large', effect: { kind: 'capacity' }, count: null }],
        at: 'resize',
        type: 'CapacityUnavailable',
        reason: /no capacity to change w-1 to offering large: no room/,
      },
    ],
    [
      'the provider refuses the start',
      {
        faults: [{ call: 'start', effect: refused, count: 1 }],
        at: 'start',
        type: 'MachineFailed',
        reason: /could not start w-1: .*403 Forbidden: missing permission/,
      },
    ],
    [
      'the start fails twice',
      {
        faults: [{ call: 'start', effect: { kind: 'operationFails', message: 'host is gone' }, count: 2 }],
        at: 'start',
        type: 'MachineFailed',
        reason: /accepted 2 requests to start w-1, but they had no effect: the machine of w-1 is stopped: host is gone/,
      },
    ],
    [
      'the provider reports a successful start twice, but the machine stays off',
      {
        faults: [{ call: 'start', effect: { kind: 'noEffect' }, count: 2 }],
        at: 'start',
        type: 'MachineFailed',
        reason: /accepted 2 requests to start w-1, but they had no effect: the machine of w-1 is stopped/,
      },
    ],
    [
      'the provider refuses the new size',
      {
        faults: [{ call: 'setOffering', effect: refused, count: 1 }],
        at: 'resize',
        type: 'MachineFailed',
        reason: /could not change the machine of w-1: .*403 Forbidden/,
      },
    ],
    [
      'the provider refuses the new disk size',
      {
        faults: [{ call: 'growRootDisk', effect: refused, count: null }],
        at: 'resize',
        type: 'MachineFailed',
        reason: /could not change the machine of w-1: .*403 Forbidden/,
      },
    ],
    [
      'the provider accepts the new disk size, but the disk does not grow',
      {
        faults: [{ call: 'growRootDisk', effect: { kind: 'noEffect' }, count: null }],
        at: 'resize',
        type: 'MachineFailed',
        reason: /accepted 2 requests to grow the root disk of w-1 to 80 GiB, but they had no effect/,
      },
    ],
    [
      'the provider cannot set the affinity groups',
      {
        faults: [
          {
            call: 'setAffinityGroups',
            effect: { kind: 'operationFails', message: 'group is full' },
            count: 2,
          },
        ],
        at: 'resize',
        type: 'MachineFailed',
        reason: /accepted 2 requests to set the affinity groups of w-1 to spread-b, .*: group is full/,
      },
    ],
  ])(
    'K2 starts the machine with its old size and affinity groups and uncordons the node if %s, then fails',
    async (_situation, { faults: scripted, at, type, reason }) => {
      await bed.startCluster({ workers: 3, machine: { offering: 'small', affinityGroups: ['spread-a'] } })
      const bootBefore = (await bed.node('w-1')).status.nodeInfo.bootID
      faults(scripted)
      const position = await bed.kube.audit.mark()
      await bed.startWorker()

      const end = await bed.roll({ pools: { worker: CHANGE } })

      expect(end).toMatchObject({
        kind: 'failed',
        type,
        result: {
          done: { count: 0 },
          failed: [{ node: 'w-1', step: at, type, reason: expect.stringMatching(reason) }],
          leftCordoned: [],
          state: 'Running',
          lastError: expect.stringContaining('noderoll restored the old settings'),
        },
      })
      const machine = bed.cluster.cloud.machine('w-1')
      expect(machine).toMatchObject({ power: 'running', offering: 'small', placement: ['spread-a'] })
      const node = await bed.node('w-1')
      expect(isReady(node)).toBe(true)
      expect(node.status.nodeInfo.bootID).not.toBe(bootBefore)
      expect(marksOf(node)).toEqual([])
      expect(isCordoned(node)).toBe(false)
      expect(bed.acts(false).filter((act) => !act.endsWith(' w-1'))).toEqual([])
      for (const other of ['w-2', 'w-3']) expect(await nodeWrites(bed, position, other)).toEqual([])
    },
  )

  it('K2 does not report a cordon for a failed machine that has no Node', async () => {
    await bed.startCluster({ control: 1, etcd: 3, workers: 0 })
    for (const { name } of bed.cluster.machines) bed.cluster.cloud.faults.add({ machine: name, ...NO_ROOM })
    await bed.startWorker()

    const end = await bed.roll({ pools: { etcd: { select: { machines: ['e-1', 'e-2', 'e-3'] }, offering: 'large' } } })

    expect(end).toMatchObject({
      kind: 'failed',
      message: expect.stringContaining('it has no Node to cordon; state of its machine: stopped'),
    })
  })

  it('K2 leaves the node cordoned, with a failure mark that gives the reason, if the old size does not start either', async () => {
    await bed.startCluster({ workers: 3 })
    faults([NO_ROOM])
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'CapacityUnavailable',
      message: expect.stringContaining(
        'the node stays cordoned; state of its machine: stopped, offering small, root disk 50 GiB',
      ),
      result: {
        failed: [{ node: 'w-1', step: 'start' }],
        leftCordoned: [{ name: 'w-1', why: expect.stringMatching(/^the step "start" failed: .*no room for large/) }],
        state: 'Alert',
      },
    })
    expect(await failureMark('w-1')).toEqual({
      step: 'start',
      reason:
        'the provider has no capacity to start w-1: no room for large here and now; ' +
        'could not start the machine again with its old offering small: the provider has no capacity to start w-1: no room for small here and now',
      machine: 'stopped, offering small, root disk 50 GiB',
      at: expect.any(String),
      rollout: expect.stringContaining('/cluster-rollout/prod/'),
    })
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
    await untilEvent(bed, 'w-1', 'NoderollFailed')
    expect((await eventsOn(bed, 'w-1')).filter((reason) => reason === 'NoderollFailed')).toHaveLength(1)
    for (const other of ['w-2', 'w-3']) expect(await nodeWrites(bed, position, other)).toEqual([])
    expect(await bed.leaseHolder()).toBeNull()
  })

  it('K2 leaves a failure mark on the node if its machine runs with the old size again but the node is not Ready', async () => {
    await bed.startCluster({ workers: 2 })
    faults([{ call: 'start', offering: 'large', effect: { kind: 'capacity' }, count: null }])
    bed.cluster.kubelets.script('w-1', { notReadyMs: 60_000 })
    await bed.startWorker()

    const end = await bed.roll({
      pools: { worker: { offering: 'large' } },
      verify: { timeout: '2s', settle: 0 },
    })

    expect(end).toMatchObject({ kind: 'failed', type: 'CapacityUnavailable', result: { state: 'Alert' } })
    expect(await failureMark('w-1')).toMatchObject({
      step: 'start',
      reason: expect.stringMatching(
        /no room for large here and now; the machine runs again with the old settings, but its node did not pass the checks: could not verify w-1: after 2 s \(verify.timeout\), .*not ready/,
      ),
      machine: 'running, offering small, root disk 50 GiB',
    })
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
  })

  it.each([
    ['stop', /^stopping, offering small, .*stop \(op-\d+\) in progress$/],
    ['start', /^starting, offering large, .*start \(op-\d+\) in progress$/],
  ] as const)(
    'K2 makes no further change if a %s never ends, and names that operation in the failure mark',
    async (call, said) => {
      await bed.startCluster({ workers: 2 })
      faults([{ call, effect: { kind: 'operationNeverEnds' }, count: 1 }])
      await bed.startWorker()

      const end = await bed.roll({ pools: { worker: { offering: 'large' } }, machineTimeout: '4s' })

      expect(end).toMatchObject({
        kind: 'failed',
        type: 'OutcomeUnknown',
        result: {
          failed: [
            {
              node: 'w-1',
              step: call,
              reason: expect.stringContaining(`the request to ${call} w-1 is in progress at the provider`),
            },
          ],
          state: 'Alert',
        },
      })
      expect(await failureMark('w-1')).toMatchObject({ step: call, machine: expect.stringMatching(said) })
      expect(bed.acts(false).filter((act) => act === `${call} w-1`)).toHaveLength(1)
      expect(isCordoned(await bed.node('w-1'))).toBe(true)
    },
  )

  it('K2 leaves the node cordoned with a failure mark if the provider accepts a stop twice but the machine keeps running', async () => {
    await bed.startCluster({ workers: 2 })
    faults([{ call: 'stop', effect: { kind: 'operationFails', message: 'guest does not react' }, count: null }])
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'MachineFailed',
      message: expect.stringContaining('guest does not react'),
    })
    expect(bed.acts(false)).toEqual(['stop w-1', 'stop w-1'])
    expect(await failureMark('w-1')).toMatchObject({
      step: 'stop',
      machine: 'running, offering small, root disk 50 GiB',
    })
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
  })

  it('K1 uncordons the node and removes all marks if the provider refuses to stop its machine', async () => {
    await bed.startCluster({ workers: 2 })
    const before = await found(bed)
    faults([{ call: 'stop', effect: refused, count: null }])
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'MachineFailed',
      message: expect.stringMatching(
        /could not stop w-1: .*403 Forbidden: missing permission.*noderoll returned w-1 to its previous state/s,
      ),
      result: { failed: [{ node: 'w-1', step: 'stop' }], leftCordoned: [], state: 'Running' },
    })
    expect(bed.acts(false)).toEqual(['stop w-1'])
    await expectAsFound(bed, before)
  })

  it('K2, K3 finishes the other nodes of a batch if one fails, and starts no further batch', async () => {
    await bed.startCluster({ workers: 4 })
    faults([NO_ROOM])
    // Delay the start of w-2 until w-1 has failed. Otherwise, noderoll could begin with w-3 before this failure.
    const isFailed = async () => marksOf(await bed.node('w-1')).includes('noderoll.io/failure')
    bed.cluster.cloud.onRequest(
      { call: 'start', machine: 'w-2' },
      async () => void (await waitUntil(isFailed, { for: 'the failure of w-1' })),
      'arrival',
    )
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      result: { done: { names: ['w-2'] }, failed: [{ node: 'w-1' }], state: 'Alert' },
    })
    expect(bed.cluster.cloud.machine('w-2')).toMatchObject({ power: 'running', offering: 'large' })
    expect(marksOf(await bed.node('w-2'))).toEqual([])
    expect(isCordoned(await bed.node('w-2'))).toBe(false)
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
    for (const other of ['w-3', 'w-4']) expect(await nodeWrites(bed, position, other)).toEqual([])
  })

  it('K2 reports the state of a failed etcd machine in the error if it has no Node for a failure mark', async () => {
    await bed.startCluster({ etcd: 3, workers: 0, control: 1 })
    // noderoll rolls e-2 first, because e-1 is the etcd leader.
    bed.cluster.cloud.faults.add({ ...NO_ROOM, machine: 'e-2' })
    await bed.startWorker()

    const end = await bed.roll({
      pools: { etcd: { select: { machines: ['e-1', 'e-2', 'e-3'] }, offering: 'large' }, control: {} },
    })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'CapacityUnavailable',
      message: expect.stringContaining('its machine: stopped, offering small, root disk 50 GiB'),
      result: { failed: [{ node: 'e-2', step: 'start' }], state: 'Alert' },
    })
    expect(bed.acts(false).filter((act) => !act.endsWith(' e-2'))).toEqual([])
  })
})
