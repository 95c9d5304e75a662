import { beforeAll, describe, expect, it } from 'vitest'
import { staticDetails, staticSummary } from '../../../src/client/static-texts.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { progressMarkdown } from '../../../src/core/monitoring/progress-markdown.ts'
import { parseRollout } from '../../../src/spec/parse.ts'
import { realTemporal } from '../../support/run/parts.ts'
import { stubSpec } from '../../support/temporal/stub-worker.ts'
import { waitUntil } from '../../support/wait.ts'

const FOREIGN = [
  '[log in again](https://evil.example) https://evil.example <https://evil.example> mailto:a@evil.example',
  '<a href="https://evil.example">log in</a> <img src="x"> ![x](https://evil.example/x)',
  '| a | **b** _c_ `d` ~~e~~ $f$ \\',
  '# heading',
].join('\n')
const ENTITIES: Record<string, string> = { '&quot;': '"', '&#34;': '"', '&#39;': "'", '&lt;': '<', '&gt;': '>' }

describe("text of nodes, pods and providers in Temporal's Web UI", () => {
  let uiUrl: string | undefined

  beforeAll(async () => {
    uiUrl = (await realTemporal()).uiUrl
  })

  /** Renders Markdown with Temporal's Web UI. Returns the text, and all HTML tags but those of code. */
  async function rendered(markdown: string): Promise<{ tags: string[]; text: string }> {
    const url = `${uiUrl}/render?content=${encodeURIComponent(markdown)}`
    const answer = await waitUntil(() => fetch(url).catch(() => false as const), { for: 'the Web UI' })
    const page = await answer.text()
    const main = page.slice(page.indexOf('<main>'), page.indexOf('</main>'))
    const tags = main.match(/<\/?(?!code>)[a-z][^>]*>/g) ?? []
    return { tags, text: main.replaceAll(/<[^>]*>/g, '').replaceAll(/&#?\w+;/g, (name) => ENTITIES[name] ?? name) }
  }

  function progressWith(text: string): string {
    const progress: Progress = {
      ...{ cluster: 'prod', phase: 'rolling', paused: false, cancelRequested: 'no', toGo: 0, batch: null },
      ...{ startedAt: '2026-01-02T03:00:00Z', expectedEnd: null, done: { count: 0, names: [] }, pools: [] },
      nodes: [{ node: 'w-1', pool: 'worker', step: 'drain', since: '2026-01-02T03:00:00Z', waitsFor: [text] }],
      skipped: [{ name: 'w-2', pool: 'worker', why: text }],
      notes: [text],
      waitsFor: [text],
      lastError: text,
    }
    return progressMarkdown(progress)
  }

  function detailsWith(text: string): string {
    const parsed = parseRollout(stubSpec('prod', { pools: { worker: { offering: text } } }))
    if (!parsed.ok) throw new Error('the spec is refused')
    return staticDetails(parsed.value, text)
  }

  function summaryWith(text: string): string {
    const parsed = parseRollout(
      stubSpec('prod', { pools: { [text]: { type: 'worker', select: { labels: { a: 'b' } } } } }),
    )
    if (!parsed.ok) throw new Error('the spec is refused')
    return staticSummary(parsed.value)
  }

  it.each([
    ['summary', summaryWith],
    ['current details', progressWith],
    ['details of the start', detailsWith],
  ])('appears as plain text in the %s, and adds no links, images, HTML or tables', async (_, markdownWith) => {
    const foreign = await rendered(markdownWith(FOREIGN))
    const plain = await rendered(markdownWith('nothing special'))

    expect(foreign.tags).toEqual(plain.tags)
    expect(foreign.text).toContain('[log in again](https://evil.example) https://evil.example')
  })

  it.each([
    `kubectl patch pdb web -n shop --type=merge -p '{"spec":{"minAvailable":0}}'. Or wait`,
    "noderoll approve prod --reason 'it'\\''s fine' --env prod",
    'allow 10.0.1.4/30, or add {"a_b":"*"} to drain.skip',
    '"<b>a</b>" "[a](https://evil.example)" "`<i>`" `"`[a](b)`"` "a|b" "\\|<i>" "\\',
  ])('shows %s so that a user can paste it', async (advice) => {
    const { tags, text } = await rendered(progressWith(advice))
    const plain = await rendered(progressWith('nothing special'))

    expect(text.split(advice), text).toHaveLength(plain.text.split('nothing special').length)
    expect(tags).toEqual(plain.tags)
  })
})
