import { printableLine } from '../printable.js'
import type { CheckAnswer } from './task.js'

const LONGEST_REASON = 300
/** The exit codes of the program `timeout`. */
const TIMED_OUT = [124, 137]

/** Reads the end of the program `check`. Other output can contain secrets, so an error names only the file `log`. */
export function answerIn(exitCode: number, lastLine: string, log: string): CheckAnswer {
  const unknown = (what: string): CheckAnswer => ({ kind: 'unknown', why: `check ${what}; read ${log} on the host` })
  if (TIMED_OUT.includes(exitCode)) return unknown('took too long, or was killed')
  if (exitCode !== 0) return unknown(`ended with exit code ${exitCode}`)
  const [, kind, reason = ''] = /^(current|outdated|refused)(?::\s*(.*))?$/s.exec(lastLine.trim()) ?? []
  const why = printableLine(reason.length > LONGEST_REASON ? `${reason.slice(0, LONGEST_REASON)}…` : reason)
  if (kind === 'current' || ((kind === 'outdated' || kind === 'refused') && why !== '')) return { kind, why }
  return unknown('did not end with the line "current", "outdated: REASON" or "refused: REASON"')
}
