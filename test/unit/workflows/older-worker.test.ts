import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import '../../support/temporal/quiet-runtime.js'
import type { NextBatch } from '../../../src/core/choice/next-batch.js'
import { replay } from '../../support/temporal/replay.js'

const RECORDED = new URL('../../histories/overlap-next-node-starts-when-a-node-is-done.json.gz', import.meta.url)

interface Event {
  readonly activityTaskScheduledEventAttributes?: { readonly activityType: { readonly name: string } }
  readonly activityTaskCompletedEventAttributes?: { readonly result?: { readonly payloads: { data: string }[] } }
}

it('CKS-24 replays a replacement that a worker with an older version started without a new machine', async () => {
  const history = JSON.parse(gunzipSync(await readFile(fileURLToPath(RECORDED))).toString())
  const events: Event[] = history.events
  const isStep = (name: string) => (event: Event) =>
    event.activityTaskScheduledEventAttributes?.activityType.name === name
  const [payload] =
    events.slice(events.findIndex(isStep('nextBatch'))).find((event) => event.activityTaskCompletedEventAttributes)
      ?.activityTaskCompletedEventAttributes?.result?.payloads ?? []
  if (payload === undefined) throw new Error('the history contains no batch')
  payload.data = replaced(payload.data)

  // Omit the later events, because they belong to the strategy `restart`.
  const begun = { ...history, events: events.slice(0, events.findIndex(isStep('cordonNodes')) + 1) }
  const replayed = replay({ history: begun, workflowId: 'cluster-rollout/prod' })

  await expect(replayed).resolves.toBeUndefined()
})

/** Changes the nodes of a batch, so that noderoll must replace their machines. */
function replaced(data: string): string {
  const next = JSON.parse(Buffer.from(data, 'base64').toString()) as NextBatch
  if (next.kind !== 'batch') throw new Error('the history contains no batch')
  const nodes = next.batch.nodes.map((node) => ({ ...node, strategy: 'replace', group: 'workers', surge: true }))
  return Buffer.from(JSON.stringify({ ...next, batch: { ...next.batch, nodes } })).toString('base64')
}
