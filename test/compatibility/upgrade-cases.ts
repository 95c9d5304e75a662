import { expect, it, onTestFinished } from 'vitest'
import { addBudget, BUDGETS, evictions, runWorkload } from '../support/rollout/batch-pods.js'
import { CommandBed } from '../support/rollout/command.js'
import { marksOf } from '../support/rollout/rollout-bed.js'
import { deleteFutureRuns } from '../support/temporal/future-runs.js'
import { waitUntil } from '../support/wait.js'
import type { Release } from './releases.js'
import {
  beginAndKill,
  connectionFlags,
  describeUpgrade,
  doneWith,
  expectEachResizedOnce,
  expectReleased,
  PATIENT,
  startWorkerOf,
  untilPaused,
} from './upgrade-bed.js'

const ONE_BY_ONE = { ...PATIENT, pools: { worker: { offering: 'large' } } }

/** Tests upgrades during rollouts that are blocked, cancelled, failing or already ended. */
export function describeUpgradeCases(release: Release): void {
  describeUpgrade('the current worker with a troubled rollout of the release', release, (bed) => {
    it('CKS-20, CKS-24 finishes a rollout that was killed in a blocked drain, and keeps its pause', async () => {
      const { api } = bed.kube
      await bed.startCluster()
      await runWorkload(api, 'Deployment', 'web', { on: {}, preferred: 'w-1' })
      await addBudget(api, 'web', 1)
      const since = await bed.kube.audit.mark()
      const isBlocked = async () => (await evictions(bed.kube, since)).some(({ code }) => code === 429)
      const handle = await beginAndKill(bed, release, bed.spec(ONE_BY_ONE), (kill) =>
        waitUntil(isBlocked, { for: 'a refused eviction', timeoutMs: 180_000, everyMs: 200 }).then(kill),
      )
      await handle.signal('pause')
      await api.ok('DELETE', `${BUDGETS}/web`)

      await bed.startWorker()
      await untilPaused(handle)
      await handle.executeUpdate('setMaxUnavailable', { args: [{ maxUnavailable: 2 }] })
      await handle.signal('resume')

      expect(await bed.endOf(handle)).toMatchObject(doneWith(3))
      await expectEachResizedOnce(bed)
    })

    it("CKS-20, K3 starts the machine after Temporal's cancel, which arrived while no worker ran", async () => {
      const { cloud } = await bed.startCluster()
      const handle = await beginAndKill(bed, release, bed.spec(ONE_BY_ONE), (kill) =>
        cloud.onRequest({ call: 'stop' }, kill),
      )
      await handle.cancel()

      await bed.startWorker()

      expect(await bed.endOf(handle)).toMatchObject({ kind: 'canceled' })
      expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
      await expectReleased(bed)
    })

    it('K2 marks a node that fails after the upgrade, and a retry finishes it', async () => {
      const { cloud, kubelets } = await bed.startCluster({ workers: 2 })
      const spec = bed.spec({ ...ONE_BY_ONE, verify: { timeout: '8s', settle: 0 } })
      const handle = await beginAndKill(bed, release, spec, (kill) => cloud.onRequest({ call: 'setOffering' }, kill))
      kubelets.script('w-1', { neverReady: true })

      await bed.startWorker()

      expect(await bed.endOf(handle)).toMatchObject({ type: 'VerifyFailed', result: { state: 'Alert' } })
      expect(marksOf(await bed.node('w-1'))).toContain('noderoll.io/failure')
      kubelets.script('w-1', { neverReady: false })
      expect(await bed.roll(ONE_BY_ONE)).toMatchObject(doneWith(2))
      await expectEachResizedOnce(bed)
    })
  })

  describeUpgrade('the current commands after the release', release, (bed) => {
    it('show a rollout that the release has ended', async () => {
      await deleteFutureRuns(bed.client)
      await bed.startCluster({ workers: 2 })
      const old = await startWorkerOf(bed, release)
      expect(await bed.roll(ONE_BY_ONE)).toMatchObject(doneWith(2))
      await old.end('SIGTERM')
      await bed.startWorker()
      const commands = await CommandBed.open()
      onTestFinished(() => commands.close())

      for (const line of ['progress prod', 'plan prod', 'watch prod', 'report prod', 'status prod']) {
        const { code, stdout, stderr } = await commands.run([...line.split(' '), ...connectionFlags(bed)])
        expect.soft([line, code, /undefined|NaN/.test(stdout)], stdout + stderr).toEqual([line, 0, false])
      }
    })
  })
}
