import { expect, it } from 'vitest'
import { startHetzner } from '../support/hetzner/hetzner-platform.ts'
import { prepareRollouts } from '../support/platforms/faults.ts'
import { expectInService } from '../support/platforms/nodes-on-platform.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'

const DONE = { kind: 'completed', result: { outcome: 'done' } }

describeRollout('the limits of Hetzner Cloud', {}, (bed) => {
  it('finishes a node although other clients use up the rate limit after its stop', async () => {
    const platform = await startHetzner()
    const { hetzner } = platform
    const { resize } = await prepareRollouts(platform, bed)
    hetzner.onRequest = (request) => {
      if (request.endsWith('/shutdown')) hetzner.rateLimit.left = 0
    }
    await bed.startWorker()

    expect(await bed.roll(resize)).toMatchObject(DONE)

    await expectInService(platform, bed, platform.large)
  })

  it('takes the second type if the first sells out after the stop', async () => {
    const platform = await startHetzner()
    const { hetzner } = platform
    const { resize } = await prepareRollouts(platform, bed)
    hetzner.onRequest = (request) => {
      if (request.endsWith('/shutdown')) hetzner.project.type('cx43').locations[0].available = false
    }
    await bed.startWorker()

    expect(await bed.roll({ ...resize, pools: { worker: { offering: ['cx43', 'cx33'] } } })).toMatchObject(DONE)

    await expectInService(platform, bed, platform.large)
  })

  it.each([
    [{ offering: 'cax21' }, 'cax21 has the architecture arm'],
    [{ offering: 'cx33', rootDiskGiB: 80 }, 'remove rootDiskGiB'],
  ])('refuses %j before it changes anything', async (worker, why) => {
    const platform = await startHetzner()
    const { resize } = await prepareRollouts(platform, bed)
    await bed.startWorker()

    const end = await bed.roll({ ...resize, pools: { worker } })

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining(why) })
    expect(platform.hetzner.project.actions).toEqual([])
    await expectInService(platform, bed, platform.small)
  })
})
