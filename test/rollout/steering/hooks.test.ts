import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Receiver, startReceiver } from '../../support/endpoints/receiver.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

const hooks = { beforeDrain: 'storage', afterVerify: 'storage' }
const SPEC = { pools: { worker: { offering: 'large' } }, hooks }

describeRollout('hooks', { keepsWorker: true }, (bed) => {
  let receiver: Receiver
  beforeAll(async () => {
    receiver = await startReceiver()
  })
  afterAll(() => receiver.close())
  const results = () => [...new Set(receiver.calls.flatMap(({ body }) => body.data.result ?? []))]
  const cordoned = async () => (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)

  async function start(answer: Receiver['answer']): Promise<void> {
    receiver.calls.length = 0
    receiver.answer = answer
    await bed.startCluster({ workers: 2 })
    bed.access = { ...bed.access, namedEndpoints: { storage: receiver.webhook } }
    await bed.startWorker()
  }

  it('repeats a signed call with its id until the hook agrees, and changes nothing meanwhile', async () => {
    const story = new Set<string>()
    await start(async ({ id, body: { type, data } }) => {
      const isFirst = receiver.calls.filter((call) => call.id === id).length === 1
      const status = isFirst && data.node === 'w-1' ? (data.result ? 503 : 202) : 204
      story.add(
        `${type} ${data.node} ${status}: cordoned [${await cordoned()}] after ${bed.acts().at(-1) ?? 'nothing'}`,
      )
      return { status }
    })

    expect(await bed.roll(SPEC)).toMatchObject({ kind: 'completed' })

    expect([...story]).toEqual([
      'node.beforeDrain w-1 202: cordoned [w-1] after nothing',
      'node.beforeDrain w-1 204: cordoned [w-1] after nothing',
      'node.afterVerify w-1 503: cordoned [] after start w-1',
      'node.afterVerify w-1 204: cordoned [] after start w-1',
      'node.beforeDrain w-2 204: cordoned [w-2] after start w-1',
      'node.afterVerify w-2 204: cordoned [] after start w-2',
    ])
    expect(new Set(receiver.calls.map(({ id }) => id)).size).toBe(4)
    expect([receiver.calls.every(({ isSigned }) => isSigned), results()]).toEqual([true, ['done']])
  })

  it('restores the node and calls the second hook if the first one never agrees', async () => {
    await start(({ body }) => ({ status: body.data.result ? 200 : 202, body: { reason: '3 shards left' } }))

    const end = await bed.roll({ ...SPEC, hooks: { ...hooks, timeout: '1s' } })

    expect(end).toMatchObject({ type: 'HookFailed', message: expect.stringMatching(/3 shards left.*hooks.timeout/) })
    expect([bed.acts(), await cordoned(), results()]).toEqual([[], [], ['failed']])
  })

  it("calls the second hook after Temporal's cancel has interrupted the first one", async () => {
    await start(async ({ body: { data } }) => {
      if (data.result) return { status: 200 }
      await bed.client.workflow.getHandle(data.workflowId).cancel()
      return { status: 202 }
    })

    expect(await bed.roll(SPEC)).toMatchObject({ kind: 'canceled' })
    expect([bed.acts(), await cordoned(), results()]).toEqual([[], [], ['unchanged']])
  })

  it('changes no further node if the second hook refuses', async () => {
    await start(() => ({ status: 400 }))

    const end = await bed.roll({ ...SPEC, hooks: { afterVerify: 'storage' } })

    expect(end).toMatchObject({ type: 'HookFailed', result: { done: { names: ['w-1'] } } })
    expect(end).toMatchObject({
      result: { openChanges: [{ lacks: expect.arrayContaining([expect.stringContaining('afterVerify for w-1')]) }] },
    })
    expect([bed.acts().at(-1), await cordoned()]).toEqual(['start w-1', []])
  })
})
