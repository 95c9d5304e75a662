// What `noderoll check --to` says about the move itself.

import type { CheckMove, MoveFinding } from '../../core/check/report.ts'
import { sayFindingTo } from '../../core/findings/finding.ts'
import { withoutKind } from '../../core/model/workload-state.ts'
import { counted, sayNames } from '../../core/text/lists.ts'
import { groupsOf, WIDTH } from './check-screen.ts'
import { foldLines } from './layout.ts'

const MOST_NAMES = 3
const HEADINGS: Readonly<Record<MoveFinding['level'], string>> = {
  refusal: 'Prevents the move',
  failure: 'Can break the move',
  doubt: 'Still needs the old nodes',
  note: 'Attention',
}

/** Fills at most `rows`, but always shows the worst entry. */
export function moveLines({ findings }: CheckMove, rows: number): string[] {
  const most = Number.isFinite(rows) ? MOST_NAMES : Infinity
  const causeOf = ({ reason, summary = reason }: MoveFinding): string => summary
  const lines: string[] = []
  let shown = 0
  for (const group of groupsOf(findings, causeOf)) {
    const [first] = group
    const names = first.code === 'podStranded' ? group.map(({ subject }) => withoutKind(subject)) : []
    const reason = `${sayNames(names, most)} ${causeOf(first)}`.trimStart()
    const said = sayFindingTo({}, { ...first, reason }).replace(/^/gm, '  ')
    const heading = findings[shown - 1]?.level === first.level ? [] : [HEADINGS[first.level]]
    const entry = [...heading, ...foldLines(said, WIDTH).split('\n')]
    const left = findings.length - shown
    if (shown > 0 && lines.length + entry.length + Number(left > group.length) > rows)
      return [...lines, `${counted(left, 'more finding')} about the move: --verbose`]
    lines.push(...entry)
    shown += group.length
  }
  return lines
}
