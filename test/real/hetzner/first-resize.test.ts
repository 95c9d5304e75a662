import { expect, it } from 'vitest'
import { startHetzner } from '../../support/hetzner/hetzner-platform.ts'
import { resizeAndUndo } from '../../support/platforms/journeys.ts'
import { startControlNodesOn } from '../../support/platforms/nodes-on-platform.ts'

it('leads three control nodes from init through a resize to an undo', { timeout: 900_000 }, async () => {
  const platform = await startHetzner()

  // docs/hetzner.md shows this output.
  console.log(await resizeAndUndo(platform, await startControlNodesOn(platform)))

  expect(platform.hetzner.project.servers.map((server) => server.primary_disk_size)).toEqual([40, 40, 40, 40])
})
