import { expect, it, onTestFinished } from 'vitest'
import { NoderollClient } from '../../src/client/index.ts'
import { outOfService, stops } from '../rollout/temporal/scenes.ts'
import { offerings } from '../support/open-change/bad-change.ts'
import { addStuckBudget, BUDGETS, evictions } from '../support/rollout/batch-pods.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { allowDrain, cordonedNodes, drainSpec, withEmptyDir } from '../support/rollout/drain-shell.ts'
import { place } from '../support/rollout/placed-pods.ts'
import { itBeforeRelease, variants } from '../support/run/variants.ts'
import { runsFrom } from '../support/temporal/started-workflows.ts'
import { waitUntil } from '../support/wait.ts'
import { LAST_RELEASE } from './releases.ts'
import {
  beginAndKill,
  connectionFlags,
  describeUpgrade,
  doneWith,
  endAfterHandOver,
  expectEachResizedOnce,
  expectReleased,
  handedOver,
  killWorker,
  ONE_BY_ONE,
  startWorkerOf,
  untilPaused,
} from './upgrade-bed.ts'

// 0.3.0 had another workflow, and other names for its activities.
for (const release of [...variants('d6cf829c'), LAST_RELEASE])
  describeUpgrade('the hand-over of a rollout of', release, (bed) => {
    it('CKS-24, K3 finishes the machine that is off, begins no other, and says how to go on', async () => {
      const { cloud } = await bed.startCluster({ workers: 3 })
      const killAt = { call: 'setOffering', machine: 'w-2' } as const
      const old = await beginAndKill(bed, release, bed.spec(ONE_BY_ONE), (kill) => cloud.onRequest(killAt, kill))
      expect(await outOfService(bed)).toEqual(['w-2 off'])

      await bed.startWorker()

      const end = await endAfterHandOver(bed, old)
      expect(end).toMatchObject(handedOver('w-2'))
      const ways = ['start', 'undo'].map((verb) => ({ command: ['noderoll', verb, '--file', 'SPEC'] }))
      expect(end).toMatchObject({ result: { remedies: ways } })
      expect(offerings(bed)).toEqual(['large', 'large', 'small'])
      await expectReleased(bed)
      expect(await bed.roll(ONE_BY_ONE)).toMatchObject(doneWith(1))
      await expectEachResizedOnce(bed)
    })

    itBeforeRelease('CKS-29 changes no more nodes than its limit', async () => {
      const { cloud } = await bed.startCluster({ workers: 4 })
      const old = await beginAndKill(bed, release, bed.spec({ ...ONE_BY_ONE, limit: 2 }), (kill) =>
        cloud.onRequest({ call: 'stop', machine: 'w-2' }, kill),
      )

      await bed.startWorker()

      expect(await endAfterHandOver(bed, old)).toMatchObject(handedOver('w-2'))
      expect([offerings(bed), stops(bed).length]).toEqual([['large', 'large', 'small', 'small'], 2])
      await expectReleased(bed)
    })
  })

describeUpgrade('the current worker after the release', LAST_RELEASE, (bed) => {
  it('ends a paused rollout, although Temporal has no task for it', async () => {
    const { cloud } = await bed.startCluster({ workers: 2 })
    const worker = await startWorkerOf(bed, LAST_RELEASE)
    const old = await bed.start(bed.spec(ONE_BY_ONE))
    cloud.onRequest({ call: 'stop' }, () => old.signal('pause'))
    await untilPaused(old)
    await killWorker(bed, worker)

    await bed.startWorker()

    expect(await endAfterHandOver(bed, old)).toMatchObject(handedOver())
    expect(offerings(bed)).toEqual(['large', 'small'])
    await expectReleased(bed)
  })

  itBeforeRelease('ends a blocked drain, and uncordons its node', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-1'], startMs: 0 })
    await Promise.all([addStuckBudget(bed.kube.api, 'db', 1), allowDrain(bed)])
    const [spec, since] = [drainSpec(bed, { names: ['w-1'] }), await bed.kube.audit.mark()]
    const isBlocked = async () => (await evictions(bed.kube, since)).some(({ code }) => code === 429)
    const old = await beginAndKill(bed, LAST_RELEASE, spec, (kill) =>
      waitUntil(isBlocked, { for: 'a refused eviction', timeoutMs: 180_000, everyMs: 200 }).then(kill),
    )

    await bed.startWorker()

    expect(await endAfterHandOver(bed, old)).toMatchObject({ result: { outcome: 'cancelled' } })
    expect([await cordonedNodes(bed), await bed.leaseHolder()]).toEqual([[], null])
    await bed.kube.api.ok('DELETE', `${BUDGETS}/db`)
    expect(await bed.endOf(await bed.start(spec))).toMatchObject(doneWith(1))
  })

  itBeforeRelease(
    'leaves no machine off beside a worker of that release, and resets the run at most once',
    async () => {
      const { cloud } = await bed.startCluster({ workers: 3 })
      await startWorkerOf(bed, LAST_RELEASE)
      cloud.onRequest({ call: 'stop', machine: 'w-1' }, () => bed.startWorker())
      const old = await bed.start(bed.spec(ONE_BY_ONE))
      const { runId } = await old.describe()

      expect(await endAfterHandOver(bed, old)).toMatchObject({ result: { outcome: 'cancelled' } })

      expect([await outOfService(bed), stops(bed)]).toEqual([[], ['stop w-1']])
      expect((await runsFrom(bed.client, old.workflowId, runId)).length).toBeLessThan(3)
    },
  )

  itBeforeRelease('shows a rollout that the release has ended', async () => {
    await bed.startCluster({ workers: 2 })
    const old = await startWorkerOf(bed, LAST_RELEASE)
    expect(await bed.roll(ONE_BY_ONE)).toMatchObject(doneWith(2))
    await old.end('SIGTERM')
    await bed.startWorker()
    const commands = await CommandBed.open()
    onTestFinished(() => commands.close())

    for (const [line, says] of Object.entries({
      'progress prod': /done.*2/,
      'plan prod': /small → large/,
      'watch prod': /done/,
      'report prod': /w-2/,
      'status prod': /healthy/,
      list: /prod .*done/,
    })) {
      const ended = await commands.run([...line.split(' '), ...connectionFlags(bed)])
      expect.soft(ended, line).toMatchObject({ code: 0, stdout: expect.stringMatching(says) })
      expect.soft(ended.stdout).not.toMatch(/undefined|NaN/)
    }
    expect(await new NoderollClient(bed).rollout('prod').result()).toMatchObject({ outcome: 'done' })
  })
})

// 0.13.0 accepted a spec that loses the data of an emptyDir.
for (const release of variants('45dce5e1'))
  describeUpgrade('the current worker after the release', release, (bed) => {
    it('returns the machine that is off, although it would refuse that spec', async () => {
      const { cloud } = await bed.startCluster({ workers: 2 })
      await place(bed, 'db', { on: ['w-2'], startMs: 0, spec: withEmptyDir('/data') })
      const old = await beginAndKill(bed, release, bed.spec(ONE_BY_ONE), (kill) =>
        cloud.onRequest({ call: 'setOffering', machine: 'w-1' }, kill),
      )

      await bed.startWorker()

      expect(await endAfterHandOver(bed, old)).toMatchObject(handedOver('w-1'))
      expect([await outOfService(bed), offerings(bed)]).toEqual([[], ['large', 'small']])
      expect(await bed.roll(ONE_BY_ONE)).toMatchObject({ type: 'SettingsRefused' })
    })
  })
