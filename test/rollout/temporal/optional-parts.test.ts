import { Client } from '@temporalio/client'
import type { Payload } from '@temporalio/common'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { NoderollClient } from '../../../src/client/index.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { pausedRollout } from '../../support/rollout/story-world.ts'
import { TemporalProxy } from '../../support/temporal/temporal-proxy.ts'
import { commandsFor, outOfService, RESIZE, rollUntilOff } from './scenes.ts'

const CANCELLED = { kind: 'completed', result: { outcome: 'cancelled' } }

describeRollout('a rollout without the optional parts of Temporal', {}, (bed) => {
  beforeEach(async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
  })

  function clientWithCodec(encoding: string): Client {
    const unreadable: Payload = { metadata: { encoding: Buffer.from(encoding) }, data: Buffer.from([0, 1, 2]) }
    const codec = { encode: async (all: Payload[]) => all.map(() => unreadable), decode: async (all: Payload[]) => all }
    const { client, namespace } = bed
    return new Client({ connection: client.connection, namespace, dataConverter: { payloadCodecs: [codec] } })
  }

  it.each(['binary/encrypted', 'json/plain'])(
    'starts its machine and cancels after unreadable %s',
    async (encoding) => {
      const { handle, goOn } = await rollUntilOff(bed, 1)

      await clientWithCodec(encoding).workflow.getHandle(handle.workflowId).signal('cancel', { by: 'a codec' })
      goOn()

      await expect.poll(() => outOfService(bed), { timeout: 20_000 }).toEqual([])
      expect(await bed.endOf(handle)).toMatchObject(CANCELLED)
    },
  )

  it('refuses an encrypted spec, and names the codec', async () => {
    const handle = await bed.startType('clusterRollout', {}, 'encrypted', clientWithCodec('binary/encrypted'))

    expect(await bed.endOf(handle)).toMatchObject({ type: 'InvalidSpec', message: expect.stringContaining('codec') })
  })

  it('can be listed and cancelled beside a workflow whose input and memo are encrypted', async () => {
    const handle = await pausedRollout(bed, RESIZE)
    const start = { workflowId: 'other', taskQueue: 'other', args: [{}], memo: { cluster: 'other' } }
    const other = await clientWithCodec('binary/encrypted').workflow.start('clusterRollout', start)
    onTestFinished(async () => void (await other.terminate()))
    const noderoll = new NoderollClient({ client: bed.client, taskQueue: bed.taskQueue })

    await expect
      .poll(() => noderoll.listRollouts(), { timeout: 10_000 })
      .toContainEqual(expect.objectContaining({ workflowId: 'other', cluster: null }))
    await (await noderoll.findRollout('prod')).cancel()

    expect(await bed.endOf(handle)).toMatchObject(CANCELLED)
  })

  it('can be cancelled while the lists fail, and asks for the workflow id if the usual one does not run', async () => {
    const handle = await pausedRollout(bed, RESIZE)
    const proxy = await TemporalProxy.start(bed.address)
    onTestFinished(() => proxy.stop())
    proxy.answer(/^(List|Count)WorkflowExecutions/, { code: 14, message: 'no visibility store' })
    const commands = await commandsFor(bed, proxy.address)

    const [usual, unknown] = await Promise.all(['prod', 'test'].map((name) => commands.run(['cancel', name, '--now'])))

    expect(usual).toMatchObject({ code: 0 })
    expect(await bed.endOf(handle)).toMatchObject(CANCELLED)
    expect(unknown).toMatchObject({ code: 4, stderr: expect.stringMatching(/could not list.*--workflow-id/s) })
  })
})
