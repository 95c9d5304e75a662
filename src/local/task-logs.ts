import { stripVTControlCharacters } from 'node:util'
import { asForeign } from '../core/text/commands-in-text.ts'
import { printableLine } from '../core/text/printable.ts'
import { mentions } from '../core/text/sentences.ts'
import { answerWithin } from '../ports/deadline.ts'
import { type HostLog, keepOwnLogs } from '../providers/ssh/tasks/own-logs.ts'

const MOST_HOSTS = 3
const MOST_LINES = 15
const LONGEST_LINE = 300
const READ_MS = 15_000

/** Reads the end of the logs of failed programs, with the login of this command. Create it before the first check. */
export class TaskLogs {
  readonly #logs = keepOwnLogs()

  /** Returns printable lines for the logs to which `failure` refers. Never throws. */
  async linesFor(failure: string): Promise<string[]> {
    const named = [...this.#logs.values()].filter(({ path }) => mentions(failure, path))
    named.sort((a, b) => a.host.localeCompare(b.host, 'en', { numeric: true }))
    const ends = await Promise.all(named.slice(0, MOST_HOSTS).map(endOf))
    return [...new Set(ends)].flatMap((end) => {
      const hosts = named.filter((_, index) => ends[index] === end).map(({ host }) => printableLine(host))
      return `The log on ${hosts.join(', ')} ${end}`.split('\n')
    })
  }
}

async function endOf(log: HostLog): Promise<string> {
  try {
    const lines = inertEnd(await answerWithin(READ_MS, new AbortController().signal, log.readEnd))
    return lines.length === 0 ? 'has no line to show' : ['ends with:', ...lines.map((line) => `  | ${line}`)].join('\n')
  } catch (error) {
    return `could not be read: ${inertEnd((error as Error).message).join(' ')}`
  }
}

/** Returns the last lines of a log, so that neither a terminal nor a CI runner acts on them. */
export function inertEnd(log: string): string[] {
  return log
    .split('\n')
    .map((line) => lastState(stripVTControlCharacters(line)))
    .filter((line) => line !== '')
    .slice(-MOST_LINES)
    .map((line) => withoutCiCommands(printableLine(withoutCredentials(line))))
    .map((line) => asForeign(line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line))
}

/** A progress bar writes its line again after each carriage return. */
function lastState(line: string): string {
  return line.trimEnd().split('\r').at(-1) ?? ''
}

/** Any part of a URL can hold a token. apt also names its index files after their URLs. */
function withoutCredentials(line: string): string {
  return line
    .replace(/:\\?\/\\?\/(\S*[^\s'"`)>.,:;])/g, (_, rest: string) => `://${onlyHost(rest)}`)
    .replace(/(\/lists\/(?:partial\/)?[^\s/_]+_)\S+/g, '$1***')
}

/** A password can contain `/` and `?`, and a path can contain `@`. If the host is unclear, nothing stays. */
function onlyHost(afterScheme: string): string {
  const [, host, rest = ''] =
    /^(?:[^/\\?#]*@)?((?:[\w.-]*|\[[\da-f:.]+\])(?::\d+)?)([/\\?#][^@]*)?$/i.exec(afterScheme) ?? []
  if (host === undefined) return '***'
  return rest.length > 1 ? `${host}/***` : host + rest
}

/** GitHub reads `::name` at the start of a line. `##[`, Azure's `##vso[` and `##teamcity[` count anywhere. */
function withoutCiCommands(line: string): string {
  return line.replace(/(?<!\S)::(?=[a-z])/gi, ': :').replace(/##(\w*)\[/g, '##$1 [')
}
