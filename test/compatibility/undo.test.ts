import { expect, it } from 'vitest'
import { offerings } from '../support/open-change/bad-change.js'
import { makeNotReady } from '../support/rollout/story-world.js'
import { variants } from '../support/run/variants.js'
import { untilHold } from '../support/steering/holds.js'
import { describeUpgrade, doneWith, killWorker, PATIENT, startWorkerOf } from './upgrade-bed.js'

const resizeTo = (offering: string) => ({ ...PATIENT, checkInterval: '2s', pools: { worker: { offering } } })

describeUpgrade('a finished resize that has left one node out, stored by', 'd6cf829c', (bed) => {
  it.each(['19967ced', ...variants('current')] as const)(
    'is not undone with a canary that %s has begun',
    async (version) => {
      const { cloud, kubelets } = await bed.startCluster({ workers: 3 })
      await bed.kube.api.ok('PATCH', '/api/v1/nodes/w-3', {
        metadata: { annotations: { 'noderoll.io/exclude': 'true' } },
      })
      const first = await startWorkerOf(bed, 'd6cf829c')
      expect(await bed.roll(resizeTo('large'))).toMatchObject(doneWith(2))
      await killWorker(bed, first)
      const before = bed.acts().length
      const second = await startWorkerOf(bed, version)
      const handle = await bed.start(
        bed.spec({ ...resizeTo('huge'), stages: [{ nodes: 1, soak: '1h' }], onSoakFailure: 'undo' }),
      )
      await untilHold(handle, 'soak')
      await killWorker(bed, second)
      await bed.startWorker()

      cloud.onRequest({ call: 'start' }, () => kubelets.script('w-1', { neverReady: false }))
      await makeNotReady(bed, 'w-1')

      expect(await bed.endOf(handle)).toMatchObject({ type: 'SoakFailed', result: { undone: { names: ['w-1'] } } })
      expect(offerings(bed)).toEqual(['large', 'large', 'small'])
      expect(
        bed
          .acts()
          .slice(before)
          .filter((act) => !act.endsWith('w-1')),
      ).toEqual([])
    },
  )
})
