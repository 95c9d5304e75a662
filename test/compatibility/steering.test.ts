import { expect, it } from 'vitest'
import type { RolloutRequest } from '../../src/spec/schema.js'
import { stopped } from '../support/rollout/jobs.js'
import { makeNotReady } from '../support/rollout/story-world.js'
import { untilHold } from '../support/steering/holds.js'
import { testedReleases } from './releases.js'
import {
  beginAndKill,
  describeUpgrade,
  doneWith,
  expectEachResizedOnce,
  expectReleased,
  killWorker,
  PATIENT,
  startWorkerOf,
} from './upgrade-bed.js'

const RESIZE = { ...PATIENT, pools: { worker: { offering: 'large' } }, checkInterval: '2s' }

// The first two releases had no stages and jobs.
for (const release of testedReleases('d6cf829c'))
  describeUpgrade('the current worker with stages and jobs of the release', release, (bed) => {
    async function killInHold(kind: 'soak' | 'approval', fields: Partial<RolloutRequest>) {
      await bed.startCluster({ workers: 2 })
      const worker = await startWorkerOf(bed, release)
      const handle = await bed.start(bed.spec({ ...RESIZE, ...fields }))
      const hold = await untilHold(handle, kind)
      await killWorker(bed, worker)
      expect(stopped(bed)).toEqual(['w-1'])
      return { handle, hold }
    }

    it('CKS-24 finishes the soak of a killed worker before it changes the next node', async () => {
      const { handle, hold } = await killInHold('soak', { stages: [{ nodes: 1, soak: '30s' }] })

      await bed.startWorker()

      expect(await bed.endOf(handle)).toMatchObject(doneWith(2))
      await expectEachResizedOnce(bed)
      const second = bed.cluster.cloud.log.acts().find(({ machine }) => machine === 'w-2')
      expect(second?.at).toBeGreaterThanOrEqual(Date.parse(hold.until ?? ''))
    })

    it('CKS-24 undoes a canary that fails in the soak of a killed worker', async () => {
      const { handle, hold } = await killInHold('soak', { stages: [{ nodes: 1, soak: '1h' }], onSoakFailure: 'undo' })
      const { cloud, kubelets } = bed.cluster
      await bed.startWorker()
      expect((await untilHold(handle, 'soak')).until).toBe(hold.until)

      cloud.onRequest({ call: 'start' }, () => kubelets.script('w-1', { neverReady: false }))
      await makeNotReady(bed, 'w-1')

      expect(await bed.endOf(handle)).toMatchObject({ type: 'SoakFailed', result: { undone: { names: ['w-1'] } } })
      expect(stopped(bed)).toEqual(['w-1', 'w-1'])
      expect(cloud.machine('w-1')).toMatchObject({ offering: 'small', power: 'running' })
      await expectReleased(bed)
    })

    it('CKS-24 keeps waiting for the approval that a killed worker has asked for, and accepts it', async () => {
      const stages = [{ nodes: 1 }, { approval: true, approvalTimeout: '1d' }]
      const { handle, hold } = await killInHold('approval', { stages })
      await bed.startWorker()
      // A signal makes the new worker continue the workflow. A query does not.
      await handle.signal('resume')
      expect(await untilHold(handle, 'approval')).toMatchObject({ stage: hold.stage, until: hold.until })
      expect(stopped(bed)).toEqual(['w-1'])

      await handle.executeUpdate('approve', { args: [{ stage: hold.stage, by: 'ops' }] })

      const end = await bed.endOf(handle)
      expect(end).toMatchObject(doneWith(2))
      expect(end).toMatchObject({ result: { approvals: [{ stage: hold.stage, by: 'ops' }] } })
      await expectEachResizedOnce(bed)
    })

    it('CKS-24, K3 starts the canary that a killed worker has left off, and still asks for the approval', async () => {
      const { cloud } = await bed.startCluster({ workers: 2 })
      const spec = bed.spec({ ...RESIZE, stages: [{ nodes: 1 }, { approval: true }] })
      const handle = await beginAndKill(bed, release, spec, (kill) => cloud.onRequest({ call: 'setOffering' }, kill))
      expect(cloud.machine('w-1').power).toBe('stopped')

      await bed.startWorker()
      const { stage } = await untilHold(handle, 'approval')
      expect(bed.acts()).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
      await handle.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })

      expect(await bed.endOf(handle)).toMatchObject(doneWith(2))
      await expectEachResizedOnce(bed)
    })

    it('CKS-24, K3 reboots each selected node once if the worker was killed at the first stop', async () => {
      const { cloud } = await bed.startCluster({ workers: 3 })
      const spec = bed.spec({ ...PATIENT, pools: { worker: {} }, reboot: true, skipNodes: ['w-2'] })
      const handle = await beginAndKill(bed, release, spec, (kill) => cloud.onRequest({ call: 'stop' }, kill))

      await bed.startWorker()

      expect(await bed.endOf(handle)).toMatchObject(doneWith(2))
      expect(bed.acts()).toEqual(['stop w-1', 'start w-1', 'stop w-3', 'start w-3'])
      await expectReleased(bed)
    })
  })
