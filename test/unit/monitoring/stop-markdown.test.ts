import { expect, it } from 'vitest'
import { SAME_ROLLOUT } from '../../../src/core/findings/remedy.ts'
import { stopMarkdown } from '../../../src/core/monitoring/stop-markdown.ts'
import type { Stop } from '../../../src/core/remedies/stop.ts'

/** test/real/web-ui checks the same in a browser, for one failure. */
const [COLUMNS, ROWS, GAP] = [56, 21, 2]
const READER = { temporal: { cluster: 'prod', namespace: 'default', taskQueue: 'noderoll', workflowId: 'any' } }

const words = (word: string, count: number): string => Array.from({ length: count }, (_, at) => word + at).join(' ')
const [WHY, CHANGED, NOT_YET] = [words('reason', 150), words('changed', 40), words('waiting', 40)]
const STOP: Stop = {
  down: [],
  now: 'Nothing is down now.',
  parts: [
    { label: 'Why', lines: [WHY] },
    { label: 'Changed', lines: [CHANGED] },
    { label: 'Not yet', lines: [NOT_YET] },
  ],
  details: [],
  remedies: [
    { kind: 'relax', text: 'turn the check off', spec: { relaxed: true } },
    { kind: 'undo', text: 'go back', workflow: { ...SAME_ROLLOUT, fields: { undo: true } } },
  ],
}
const text = stopMarkdown('prod: stopped.', STOP, READER).join('\n\n')

it('keeps the first advice of a long stop on the first screen, and a risky one below it', () => {
  const lines = text.split('\n')
  const shown = lines.slice(0, lines.findIndex((line) => line.includes('temporal workflow')) + 1)
  const rows = shown.reduce((sum, line) => sum + (Math.ceil(line.length / COLUMNS) || GAP), 0)

  expect(shown.at(-1)).toContain('{"undo":true}')
  expect(rows).toBeLessThanOrEqual(ROWS)
})

it('says each word of a long stop once', () => {
  const said = text.match(/(reason|changed|waiting)\d+/g) ?? []

  expect(said.sort()).toEqual(`${WHY} ${CHANGED} ${NOT_YET}`.split(' ').sort())
})
