import { type SignOfLife, sayLastSign, TAKE_OVER_SILENT } from '../../core/cluster/lock.ts'
import { inShell } from '../../core/text/shell-word.ts'

/** For a `noderoll run` on another computer. The clocks only choose the advice; they decide no takeover. */
export function signLines(holder: string, sign: SignOfLife, nowMs: number): string[] {
  const last = `last sign of life: ${sayLastSign(sign, nowMs)}`
  if (Math.abs(nowMs - Date.parse(sign.at)) < 1000 * sign.silentAfterSeconds)
    return [
      last,
      `To watch, approve or cancel this rollout, use noderoll on ${sign.computer}.`,
      'If it was killed, repeat its command with --take-over-silent.',
    ]
  return [
    last,
    `${TAKE_OVER_SILENT}.`,
    'Or, if you are sure that it has ended, only clean up:',
    `  noderoll release --file SPEC --take-over ${inShell(holder)}`,
  ]
}
