import type { UncordonResult } from '../../api/uncordon.ts'
import { NoderollError } from '../../client/noderoll-error.ts'
import { type Remedy, remedyLines } from '../../core/findings/remedy.ts'
import { optionsOf } from '../../core/remedies/of-uncordon.ts'
import { printableLine } from '../../core/text/printable.ts'
import type { UncordonRequest } from '../../spec/uncordon.ts'
import { EXIT, EXIT_OF_ERROR, type ExitCode } from '../output/exit-codes.ts'
import { shortTime } from '../output/progress-text.ts'
import { uncordonText } from '../output/uncordon-text.ts'
import type { LocalSession } from './local-session.ts'

const ENDS = { inService: 'in service', failed: 'failed', cancelled: '' }

/** `again` is the command that repeats this one. */
export async function followUncordon(
  request: UncordonRequest,
  again: readonly string[],
  { noderoll, output, interrupts }: LocalSession,
): Promise<ExitCode> {
  const withCommands = (remedies: readonly Remedy[]): Remedy[] =>
    remedies.map((one) => {
      const more = optionsOf(one)
      return more === null ? one : { ...one, [one.command ? 'retry' : 'command']: [...again, ...more] }
    })
  const [cancel, said] = [new AbortController(), new Map<string, string>()]
  interrupts.divert(() => {
    output.note('noderoll: stopping. Each node that has not passed its checks is cordoned')
    interrupts.restore()
    cancel.abort()
  })
  const onProgress = ({ nodes }: UncordonResult): void => {
    // The result follows at once.
    if (nodes.every(({ state }) => state !== 'waiting')) return
    for (const { name, waitsFor = [], state } of nodes) {
      const line = state === 'waiting' ? waitsFor.join('; ') && `waiting: ${waitsFor.join('; ')}` : ENDS[state]
      if (line === '' || line === said.get(name)) continue
      said.set(name, line)
      output.note(printableLine(`${shortTime(new Date().toISOString())} ${name}: ${line}`))
    }
  }
  try {
    const result = await noderoll.uncordonNodes(request, { signal: cancel.signal, onProgress })
    const failed = result.nodes.some(({ error }) => error)
    const remedies = withCommands(
      failed || result.isDone ? result.remedies : [{ kind: 'retry', text: 'repeat the uncordon' }],
    )
    output.event({ ...result, remedies }, (value) => uncordonText(value, output.knownSpec))
    return result.isDone ? EXIT.done : failed ? EXIT.failed : EXIT.cancelled
  } catch (error) {
    if (!(error instanceof NoderollError) || error.remedies.length === 0) throw error
    output.note(
      [`noderoll: ${error.message}`, ...remedyLines(withCommands(error.remedies), output.knownSpec)].join('\n'),
    )
    return EXIT_OF_ERROR[error.kind]
  }
}
