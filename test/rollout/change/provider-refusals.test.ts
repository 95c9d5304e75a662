import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { startHetzner } from '../../support/hetzner/hetzner-platform.ts'
import { prepareRollouts } from '../../support/platforms/faults.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { installDriver } from '../../support/rollout/own-driver.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'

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

  it('stops an undo through an own driver, which goes on once the cause is gone', async () => {
    await bed.startCluster({ workers: 2 })
    const backup = join(await folderWith({}), 'backup')
    const program = await installDriver(
      bed,
      `if (verb === 'describe' && change && (await import('node:fs')).existsSync('${backup}'))
        return { machines: [{ ...(await (await fetch(url + '/machines/' + encodeURIComponent(id))).json()), refusals: ['a backup runs'] }] }`,
    )
    const machines = { provider: 'program', program } as const
    await bed.startWorker()
    await bed.roll({ machines, pools: { worker: { offering: 'large' } } })
    const sizes = () => bed.cluster.machines.map(({ power, offering }) => `${power} ${offering}`)
    bed.beforeStep = async (activity) => {
      if (activity === 'startMachine') await writeFile(backup, '')
    }
    bed.expiresAt = /a backup runs/

    expect(await bed.roll({ machines, undo: true })).toMatchObject({ type: 'PreflightFailed' })
    expect(sizes()).toEqual(['running small', 'running large'])

    bed.beforeStep = null
    await rm(backup)
    expect(await bed.roll({ machines, undo: true })).toMatchObject({ result: { outcome: 'done' } })
    expect(sizes()).toEqual(['running small', 'running small'])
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
