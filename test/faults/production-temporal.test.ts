import { copyFile } from 'node:fs/promises'
import { Client } from '@temporalio/client'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { ensurePostgresql, ensureTemporalServer } from '../../scripts/programs/temporal-server.mjs'
import { outOfService, RESIZE, stops } from '../rollout/temporal/scenes.ts'
import { TEST_ACCESS } from '../support/rollout/access.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { ProcessGroup } from '../support/run/processes.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'
import { issueKeyPair, type KeyPair, startProductionTemporal } from '../support/temporal/production-server.ts'
import { resetBefore } from '../support/temporal/reset.ts'
import { waitUntil } from '../support/wait.ts'

beforeAll(() => Promise.all([ensureTemporalServer(), ensurePostgresql()]), 30 * 60_000)

describeRollout("Temporal's production server, with PostgreSQL and mutual TLS", {}, (bed) => {
  const powerOf = (name: string): string => bed.cluster.cloud.machine(name).power

  /** Runs `act` while the machine is off. The provider answers its resize only afterwards. */
  function whileOff(machine: string, act: () => Promise<unknown>): Promise<unknown> {
    let acting: Promise<unknown> | undefined
    return new Promise((resolve) => {
      bed.cluster.cloud.onRequest({ call: 'setOffering', machine }, async () => {
        acting ??= act()
        resolve(acting)
        await acting
      })
    })
  }

  it('CKS-24 rolls through a crash of the database, a renewed certificate and a reset, each with a machine off', async () => {
    const processes = new ProcessGroup('production')
    onTestFinished(() => processes.stop())
    const issue = (name: string): Promise<KeyPair> => issueKeyPair(processes.folder, name)
    const [operator, first, renewed] = await Promise.all([issue('operator'), issue('worker'), issue('renewed')])
    const temporal = await startProductionTemporal(processes, [operator, first, renewed])
    onTestFinished(() => temporal.connection.close())
    const client = new Client({ connection: temporal.connection })
    const rollout = client.workflow.getHandle('cluster-rollout/prod')
    const commands = await CommandBed.open({
      TEMPORAL_ADDRESS: temporal.address,
      TEMPORAL_TLS_SERVER_NAME: 'localhost',
      TEMPORAL_TLS_SERVER_CA_CERT_PATH: temporal.caFile,
    })
    onTestFinished(() => commands.close())
    await bed.startCluster({ workers: 3 })
    const mounted = { ...first, certFile: `${commands.folder}/tls.crt`, keyFile: `${commands.folder}/tls.key` }
    const mount = ({ certFile, keyFile }: KeyPair): Promise<unknown> =>
      Promise.all([copyFile(certFile, mounted.certFile), copyFile(keyFile, mounted.keyFile)])
    await mount(first)
    const worker = commands.start(['worker'], {
      ...loginOf(mounted),
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
      NODEROLL_ACCESS_FILE: await commands.file('access.yaml', TEST_ACCESS),
    })
    await worker.said('Worker started', 'stderr')
    const crashed = whileOff('w-1', () => temporal.database.kill())
    const restarted = whileOff('w-2', () => mount(renewed).then(() => temporal.restartFor([operator, renewed])))
    const reset = whileOff('w-3', () => resetBefore(client, rollout, 'preflightBatch'))

    const spec = await commands.file('rollout.json', bed.spec({ ...RESIZE, machineTimeout: '5m' }))
    const watching = commands.start(['start', '--file', spec, '--watch'], loginOf(operator))
    await Promise.race([crashed, watching.ended])
    expect(powerOf('w-1'), watching.stderr).toBe('stopped')
    await expect(client.withDeadline(Date.now() + 15_000, () => rollout.signal('resume'))).rejects.toThrow()
    expect(powerOf('w-1')).toBe('stopped')
    await temporal.database.start()
    await Promise.race([Promise.all([restarted, reset]), watching.ended, worker.ended])

    expect(await Promise.race([watching.ended, worker.ended])).toMatchObject({ code: 0 })
    expect(await outOfService(bed)).toEqual([])
    expect(stops(bed)).toEqual(['stop w-1', 'stop w-2', 'stop w-3'])
    expect((await bed.nodes()).map(({ status }) => status.capacity.cpu)).toEqual(['4', '4', '4'])
    expect(await commands.run(['list'], loginOf(first))).toMatchObject({ code: 4 })
    const listed = async (): Promise<string> => (await commands.run(['list'], loginOf(operator))).stdout
    await waitUntil(async () => (await listed()).includes('done'), { for: 'the end in the list' })
    expect(await listed()).not.toContain('terminated')
    expect(await commands.run(['report', 'prod'], loginOf(operator))).toMatchObject({ code: 0 })
    worker.signal('SIGTERM')
    expect(await worker.ended).toMatchObject({ code: 0 })
  })
})

function loginOf({ certFile, keyFile }: KeyPair): Record<string, string> {
  return { TEMPORAL_TLS_CLIENT_CERT_PATH: certFile, TEMPORAL_TLS_CLIENT_KEY_PATH: keyFile }
}
