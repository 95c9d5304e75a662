// Releases have stored and sent some facts only as sentences. This is the one place that reads them back.
import { SPEC_OPTION } from '../findings/reader.js'
import { type Remedy, SAME_ROLLOUT } from '../findings/remedy.js'

/** Up to version 0.5.0, only the text said which remedy starts the rollout again. */
export function withWorkflows(remedies: readonly Remedy[]): readonly Remedy[] {
  if (remedies.some(({ workflow }) => workflow !== undefined)) return remedies
  const again = remedies.find((one) => one.command === undefined && /\bstart the [\w ]+ again\b/.test(one.text))
  return remedies.map((one) => (one === again ? { ...one, workflow: SAME_ROLLOUT } : one))
}

/** Up to version 0.5.0, some commands had no place for the spec. */
export function withSpecOption(text: string): string {
  return text.replace(/\brun:? noderoll (?:release|undo)\b(?! -)/g, `$& ${SPEC_OPTION}`)
}

/** Up to version 0.5.0, a status had the reason of a failed node only in this sentence. */
export function failureIn(whyMarked: string): string | undefined {
  return /^the step "\w+" failed: (.+)$/s.exec(whyMarked)?.[1]
}

/** Up to version 0.11.0, only the advice in a failure named the failed checks of the test pod. */
export function failedChecksIn(message: string): string[] {
  return message.match(/(?<=(?:add|,|and) test-pod\/)\w+/g) ?? []
}

/** Version 1 of the ConfigMap stores a cancel in its field `lastError`. */
export function isCancel(lastError: string): boolean {
  return lastError.startsWith('cancelled by ')
}

/** `lastError` also stores a cancel, and the nodes that a finished rollout has left out. A failure stands first. */
export function isFailure(lastError: string): boolean {
  return !isCancel(lastError) && !/^(skipped|still in quarantine): /.test(lastError)
}

/** Like `passedBudgets`, for a plan up to version 0.4.0. Returns the other warnings. */
export function withoutPassedBudgets(warnings: readonly string[]): string[] {
  return warnings.filter((warning) => {
    const budget = /^noderoll cannot drain .* disruption budget (\S+) never allows/.exec(warning)?.[1]
    return budget === undefined || warnings.some((other) => other.includes(`protected by budget ${budget} `))
  })
}

// Errors and warnings are single lines in each release, and in Temporal. The rest of this file finds their advice.

const NAMES =
  'accept|agent|approve|cancel|check|completion|init|list|pause|plan|progress|rehearse|release|report|resume|run|schema|' +
  'set-max-unavailable|start|status|undo|validate|watch|worker'
/** In a sentence, a command ends at a punctuation mark, at a bracket, or before one of these words. */
const PROSE = 'and|does|for|has|if|instead|or|shows|to|with'
const ARGUMENT = String.raw`(?:'[^']*'|[^\s(])+`
const WORD = new RegExp(String.raw`noderoll (?:${NAMES})\b(?:(?<![.,;:]) (?!(?:${PROSE}) )${ARGUMENT})*\S*|\S+`, 'g')
const TOOLS = `noderoll (?:${NAMES}|--help|--version)|kubectl|temporal (?:operator|server|workflow)`
/** Sentences also begin with these words, so only `run:` announces them. */
const OTHER_TOOLS = 'az|brew|hcloud|journalctl|puttygen|pveum|qm|sh|ssh|systemctl'
const ONLY_A_COMMAND = new RegExp(`^ +(?:${TOOLS}|${OTHER_TOOLS})( |$)`)
const BEFORE = String.raw`(?::|(?<=\b[Rr]un)) (?=${TOOLS})|(?<=\brun): `
const ARGUMENTS = String.raw`(?:'[^']*'|"[^"]*"|\\.| (?!(?:${PROSE}) )|[^ '"\\])*?`
const ADVISED = new RegExp(
  String.raw`(?:${BEFORE})((?:${TOOLS}|${OTHER_TOOLS})(?![\w:-])${ARGUMENTS})(\)?)(?:[.,;] |\.?$| (?=\())`,
)

export function isCommand(line: string): boolean {
  return ONLY_A_COMMAND.test(line)
}

/**
 * Errors, warnings and waits are stored and sent as one line. To advise a command in them, write it after `run:`.
 * This moves it to a line of its own, without the punctuation behind it.
 */
export function splitAtCommands(line: string): string[] {
  const found = isCommand(line) ? null : ADVISED.exec(line)
  if (found === null) return [line]
  const [whole, command, bracket] = found
  const indent = ' '.repeat(/^ *(?:[-!] )?/.exec(line)?.[0].length ?? 0)
  const rest = line.slice(found.index + whole.length)
  return [
    `${line.slice(0, found.index)}${bracket}:`,
    `${indent}  ${command}`,
    ...(rest === '' ? [] : splitAtCommands(`${indent}${rest}`)),
  ]
}

/** Splits a line where it may be broken. A command counts as one word, because a copy with a line break would fail. */
export function wordsOf(line: string): string[] {
  return isCommand(line) ? [line.trim()] : (line.match(WORD) ?? [])
}

/** A whole command begins its line, or follows `run:`. Leaves out the commands that already name their cluster. */
export function withKubectlOptions(text: string, options: string): string {
  const command = /(?:^ +|\brun: )kubectl(?= )(?!(?: get nodes)? --(?:kubeconfig|context) )/gm
  return text.replace(command, (start) => `${start}${options}`)
}

export function hasAdvice(message: string): boolean {
  return /;|run: /.test(message)
}

export function namesEtcdField(message: string): boolean {
  return / etcd\.\w/.test(message)
}
