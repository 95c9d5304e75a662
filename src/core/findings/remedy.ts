import { capitalized } from '../text/sentences.ts'
import {
  ANY_NODEROLL_USER,
  noderollCommand,
  type Reader,
  sayCommand,
  temporalCommand,
  type WorkflowCall,
} from './reader.ts'

/**
 * The kinds of remedies, the safest first. After each, except `undo`, the operator starts the same rollout again.
 * - `release`: repeat the final cleanup.
 * - `repair`: remove the cause.
 * - `retry`: nothing is broken.
 * - `wait`: allow more time.
 * - `skip`: leave some nodes unchanged.
 * - `undo`: go back to the last proven settings.
 * - `relax`: give up a check or a protection.
 * - `accept`: live with the damage.
 */
const KINDS = ['release', 'repair', 'retry', 'wait', 'skip', 'undo', 'relax', 'accept'] as const

export type RemedyKind = (typeof KINDS)[number]

/** One way out of a stop. */
export interface Remedy {
  readonly kind: RemedyKind
  /** A clause in lower case that begins with a verb. It names what `spec` contains, but not the command. */
  readonly text: string
  /** A word or two that a screen can show in front of the command, instead of `text`. */
  readonly label?: string | undefined
  /** A program with its arguments. The operator fills in `SPEC` and `TEXT`. */
  readonly command?: readonly string[]
  /** The commands that follow `command`, in their order. */
  readonly further?: readonly (readonly string[])[]
  /** The command of noderoll that starts the rollout again after those. Missing if it is unknown. */
  readonly retry?: readonly string[]
  /** Fields to merge into the spec. The items of a list are additions. */
  readonly spec?: Readonly<Record<string, unknown>>
  /** Does the same as a `command` of noderoll, for users of Temporal's tools. The operator fills in `NAME` and `TEXT`. */
  readonly workflow?: WorkflowCall
  /** A short clause that says what can go wrong. Each `relax` and `accept` has one. */
  readonly risk?: string
  /** Set if nothing is broken, so that this remedy needs no repair before it. */
  readonly isCure?: true
  /** Set if its command takes a task back on the hosts. */
  readonly isWayBack?: true
}

/** The only way to make a remedy of these kinds, so that none lacks its risk. */
export function risky(kind: 'relax' | 'accept', remedy: Omit<Remedy, 'kind'> & { readonly risk: string }): Remedy {
  return { kind, ...remedy, text: `${remedy.text}${sayRisk(remedy)}` }
}

/** Adds words to the text of a remedy, in front of its risk. */
export function withClause(remedy: Remedy, clause: string): Remedy {
  return { ...remedy, text: `${withoutRisk(remedy)}, ${clause}${sayRisk(remedy)}` }
}

export function withRisk(remedy: Remedy, risk: string): Remedy {
  return { ...remedy, text: `${withoutRisk(remedy)}${sayRisk({ risk })}`, risk }
}

function withoutRisk(remedy: Remedy): string {
  return remedy.text.slice(0, remedy.text.length - sayRisk(remedy).length)
}

function sayRisk({ risk }: Pick<Remedy, 'risk'>): string {
  return risk === undefined ? '' : ` (risk: ${risk})`
}

export const SAME_ROLLOUT: WorkflowCall = { type: 'clusterRollout' }

const MOST_OF_A_KIND = 3

/** Returns each remedy once, the safest first. */
export function safestFirst(remedies: readonly Remedy[]): Remedy[] {
  const distinct = [...new Map(remedies.map((one) => [sayRemedy(one), one])).values()]
  return KINDS.flatMap((kind) => distinct.filter((one) => one.kind === kind).slice(0, MOST_OF_A_KIND))
}

function sayRemedy(remedy: Remedy): string {
  return [remedy.text, ...commandsOf(remedy, ANY_NODEROLL_USER)].join(': ')
}

/** For a message of one line. */
export function sayRemedies(remedies: readonly Remedy[]): string {
  return capitalized(remedies.map(sayRemedy).join('. Or '))
}

/** The same sentences, with each command on a line of its own. */
export function sayRemediesTo(reader: Reader, remedies: readonly Remedy[]): string {
  const parts = remedies.map((remedy, index) => {
    const commands = commandsOf(remedy, reader).map((one) => `\n  ${one}`)
    const next = index === remedies.length - 1 ? '' : commands.length > 0 ? '\nOr ' : '. Or '
    return `${remedy.text}${commands.length > 0 ? ':' : ''}${commands.join('')}${next}`
  })
  return capitalized(parts.join(''))
}

/** Returns a sentence for each remedy, and the lines that its reader can copy into a shell. */
export function adviceOf(remedies: readonly Remedy[], reader: Reader): { text: string; commands: string[] }[] {
  return remedies.map((remedy, index) => {
    const commands = commandsOf(remedy, reader)
    const text = `${index === 0 ? 'Next:' : 'Or'} ${remedy.text}`
    return { text: commands.length === 0 ? text : `${text}:`, commands }
  })
}

/** For plain text. Each command has a line of its own, so that the user can copy it. */
export function remedyLines(remedies: readonly Remedy[], reader: Reader = ANY_NODEROLL_USER): string[] {
  return adviceOf(remedies, reader).flatMap(({ text, commands }) => [text, ...commands.map((one) => `  ${one}`)])
}

function commandsOf(
  { command, further = [], retry, workflow, spec }: Remedy,
  { noderoll, temporal }: Reader,
): string[] {
  const call = spec ? { ...SAME_ROLLOUT, fields: spec } : workflow
  const stock = temporal && call ? [temporalCommand(call, temporal)] : []
  const own = (words: readonly string[] | undefined): string[] =>
    words && (noderoll || stock.length === 0) ? [noderollCommand(words, noderoll ?? {}), ...stock] : stock
  // An uncordon can be the repair in front of another workflow.
  const isOnlyFirst = command?.[1] === 'uncordon' && call?.type !== 'uncordonNodes'
  if (command === undefined || (command[0] === 'noderoll' && retry === undefined && !isOnlyFirst)) return own(command)
  const say = (one: readonly string[]): string =>
    one[0] === 'noderoll' ? noderollCommand(one, noderoll ?? {}) : sayCommand(one)
  return [...[command, ...further].map(say), ...own(retry)]
}
