import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.js'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.js'
import { startHetzner } from '../../support/hetzner/hetzner-platform.js'
import { prepareRollouts } from '../../support/platforms/faults.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { place } from '../../support/rollout/placed-pods.js'

describeRollout('a refusal of the provider', {}, (bed) => {
  it('fails a reboot before the drain of a later node', async () => {
    const platform = await startHetzner()
    const { hetzner } = platform
    const { reboot } = await prepareRollouts(platform, bed, 2)
    hetzner.onRequest = (request) => {
      if (request.endsWith('/poweron')) Object.assign(hetzner.project.servers[1] ?? {}, { rescue_enabled: true })
    }
    await bed.startWorker()

    expect(await bed.roll({ ...reboot, preflight: { timeout: '1s' } })).toMatchObject({
      kind: 'failed',
      type: 'PreflightFailed',
      message: expect.stringMatching(/preflight.timeout.*w-2 would boot the rescue system/),
    })

    expect(hetzner.project.actions.map(({ command }) => command)).toEqual(['shutdown_server', 'start_server'])
    expect((await bed.node('w-2')).spec.unschedulable).toBeUndefined()
  })

  it('leaves the outages in the plan of a reboot', async () => {
    const platform = await startHetzner()
    const env = { ...platform.env, HCLOUD_TOKEN: platform.hetzner.readOnlyToken }
    const { reboot } = await prepareRollouts({ ...platform, env }, bed, 2)
    await place(bed, 'ledger', { kind: 'StatefulSet', on: ['w-1'] })
    await bed.startWorker()

    expect(await (await bed.startType('planRollout', bed.spec(reboot))).result()).toMatchObject({
      nodeCount: 2,
      refusals: [expect.stringContaining('the token may only read')],
      impact: [expect.stringContaining('ledger will be down')],
    })
  })

  it('leaves the nodes in the plan of a scale set', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 2, overprovision: true } })
    useNewImage(azure)
    await bed.startWorker()

    expect(await (await bed.startType('planRollout', azure.spec({ pools: { worker: {} } }))).result()).toMatchObject({
      nodeCount: 2,
      refusals: [expect.stringContaining('has overprovisioning')],
    })
  })

  it('does not follow from a sold-out type, so the server gets the next type', async () => {
    const platform = await startHetzner()
    const { resize } = await prepareRollouts(platform, bed)
    platform.hetzner.project.type('cx43').locations[0].available = false
    await bed.startWorker()

    const end = await bed.roll({ ...resize, pools: { worker: { offering: ['cx43', 'cx33'] } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })
    expect(await platform.states()).toMatchObject({ 'w-1': 'running cx33' })
  })
})
