import { join } from 'node:path'
import { Client, Connection } from '@temporalio/client'
import { expect, it, onTestFinished } from 'vitest'
import { runningDevServer, WITHOUT_PROXY } from '../../src/local/dev-server.ts'
import { offerings } from '../support/open-change/bad-change.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { commandsFor } from '../support/rollout/run-commands.ts'
import { freePort } from '../support/run/ports.ts'

describeRollout('a client of the local server without the state folder', {}, (bed) => {
  it('can neither approve nor start a job, and its owner can', async () => {
    await bed.startCluster({ workers: 2 })
    const spec = bed.spec({ pools: { worker: { offering: 'large' } }, stages: [{ nodes: 1 }, { approval: true }] })
    const commands = await commandsFor(spec)
    const run = commands.start(['run', '--yes'])
    await run.said('noderoll approve')
    const server = await runningDevServer(join(commands.folder, '.local/state/noderoll'))
    const connection = Connection.lazy({ address: `127.0.0.1:${server?.port}`, channelArgs: WITHOUT_PROXY })
    onTestFinished(() => connection.close())
    const { workflow } = new Client({ connection })
    const rollout = workflow.getHandle('cluster-rollout/prod')
    const { taskQueue } = await rollout.describe()
    const { hold } = await rollout.query<{ hold: { stage: string } }>('progress')

    await rollout.signal('approve', { stage: hold.stage, by: 'other' })
    await rollout.signal('approve')
    const others = await Promise.all(
      ['planRollout', 'clusterRollout'].map((type) =>
        workflow.start(type, { taskQueue, workflowId: type, args: [spec] }),
      ),
    )

    for (const other of others) await expect(other.result()).rejects.toThrow()
    expect(await rollout.query('progress')).toMatchObject({ hold: { kind: 'approval', stage: hold.stage } })
    expect(offerings(bed)).toEqual(['large', 'small'])
    expect(await commands.run(['approve', 'prod', hold.stage])).toMatchObject({ code: 0 })
    expect([(await run.ended).code, offerings(bed)]).toEqual([0, ['large', 'large']])
  })
})

describeRollout('the spec of another cluster with the same name', {}, (bed) => {
  it('cannot cancel the rollout of this one', async () => {
    await bed.startCluster({ workers: 2 })
    const spec = bed.spec({ pools: { worker: { offering: 'large' } }, stages: [{ nodes: 1 }, { approval: true }] })
    const commands = await commandsFor(spec)
    const kubeconfig = await bed.kube.kubeconfigFile('admin', `https://127.0.0.1:${await freePort()}`)
    await commands.file('other.yaml', { ...spec, kubernetes: { kubeconfig } })
    const run = commands.start(['run', '--yes'])
    await run.said('noderoll approve')

    const wrong = await commands.run(['cancel', 'other.yaml'])

    expect(wrong.stderr.replace(/\s+/g, ' ')).toContain('give each cluster its own name')
    expect(await commands.run(['cancel', 'rollout.yaml'])).toMatchObject({ code: 0 })
    expect([wrong.code === 0, (await run.ended).code]).toEqual([false, 5])
  })
})
