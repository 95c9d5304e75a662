import { expect, it } from 'vitest'
import { rehearse, resizeAndUndo } from '../../support/platforms/journeys.ts'
import { startWorkerNodesOn } from '../../support/platforms/nodes-on-platform.ts'
import { SimulatedVCenter } from '../../support/vsphere/simulated-vcenter.ts'

it('passes the rehearsal with a larger disk, in one session', async () => {
  const vCenter = await SimulatedVCenter.start()

  await rehearse(vCenter, '--root-disk-gib', '80')

  expect((await vCenter.execute({})).vms.spare?.diskGiB).toBe(80)
  expect([vCenter.count('Login'), await vCenter.endSessions()]).toEqual([1, 0])
})

it('leads from init through a resize under workloads to an undo', { timeout: 900_000 }, async () => {
  const vCenter = await SimulatedVCenter.start()

  await resizeAndUndo(vCenter, await startWorkerNodesOn(vCenter))

  // init, two plans and two rollouts.
  const sessions = 5
  expect([vCenter.count('Login'), await vCenter.endSessions()]).toEqual([sessions, 0])
})
