import type { Hold } from '../model/hold.ts'
import { inShell } from '../text/shell-word.ts'
import { type Fields, JOB_FIELDS, mergedFields, NOT_FOR_UNDO, withoutFields } from './further-fields.ts'

/** Stands in each advised command that needs the spec, until somebody who knows the file prints the command. */
export const SPEC_OPTION = '--file SPEC'

const LONGEST_JOB = 1_000

/** The tools of the person who reads some advice. A notification can have readers of both kinds. */
export interface Reader {
  readonly noderoll?: NoderollUser
  readonly temporal?: TemporalUser
}

export interface NoderollUser {
  /** The words that name the spec: none for the default file. Missing if the file is unknown. */
  readonly file?: readonly string[] | undefined
  /** The options that lead `noderoll drain` to the cluster of that spec. It must not take the job of the spec. */
  readonly forDrain?: readonly string[]
  /** The options that lead to Temporal. */
  readonly connection?: readonly string[]
  /** The options for the worker that a command brings. `start` takes none of them. */
  readonly ownWorker?: readonly string[]
  /** The first words of the move that the Terraform module has run. Its user repeats that with an apply. */
  readonly applied?: readonly string[]
}

export interface TemporalUser {
  readonly cluster: string
  readonly namespace: string
  readonly taskQueue: string
  /** The workflow that gives the advice. */
  readonly workflowId: string
  /** Its second input, which each further workflow needs too. */
  readonly fields?: Fields
  /** Its job, which `rollout.json` may lack: a Schedule often has another file. */
  readonly job?: Fields | undefined
}

export const ANY_NODEROLL_USER: Reader = { noderoll: {} }

/** A workflow that takes the same spec, with these further fields. */
export interface WorkflowCall {
  readonly type: 'clusterRollout' | 'acceptFailure' | 'releaseCluster' | 'uncordonNodes'
  readonly fields?: Fields
}

export function sayCommand(command: readonly string[]): string {
  return command.map(inShell).join(' ')
}

/** Adds the user's spec and options to a command of noderoll. */
export function noderollCommand(command: readonly string[], user: NoderollUser): string {
  const { connection = [], ownWorker = [], applied } = user
  if (applied?.every((word, at) => word === command[at])) {
    const added = command.slice(command.indexOf('SPEC') + 1).map((word) => JSON.stringify(word))
    return added.length === 0 ? 'apply again' : `add ${added.join(', ')} to options, and apply again`
  }
  const file = (['drain', 'uncordon'].includes(command[1] ?? '') && user.forDrain) || user.file
  const words = [...command]
  const at = words.indexOf('--file')
  if (file !== undefined) words.splice(at === -1 ? words.length : at, 2, ...file)
  return sayCommand([...words, ...connection, ...(words[1] === 'start' ? [] : ownWorker)])
}

/** Does the same for the commands in sentences, such as a stored error. */
export function withSpec(text: string, { file, connection = [], ownWorker = [] }: NoderollUser): string {
  if (file === undefined) return text
  return text
    .split(` ${SPEC_OPTION}`)
    .join([...file, ...connection, ...ownWorker].map((word) => ` ${inShell(word)}`).join(''))
}

export function temporalCommand({ type, fields = {} }: WorkflowCall, user: TemporalUser): string {
  const isRollout = type === 'clusterRollout'
  const id = isRollout ? ['--workflow-id', `cluster-rollout/${user.cluster}`, '--fail-existing'] : []
  // Only the starter of a workflow can give it a summary in the Web UI.
  const summary = isRollout ? ['--static-summary', `${fields.undo === true ? 'undo' : 'roll'} ${user.cluster}`] : []
  const words = [
    isRollout ? 'start' : 'execute',
    '--type',
    type,
    ...namespaceOf(user),
    '--task-queue',
    user.taskQueue,
    ...id,
    ...summary,
  ]
  return `temporal workflow ${sayCommand(words)} ${inputOptions(user.fields ?? {}, isRollout ? user.job : undefined, fields)}`
}

function inputOptions(earlier: Fields, job: Fields | undefined, added: Fields): string {
  if (job === undefined) return sayInputs('rollout.json', mergedFields(earlier, added))
  if (JSON.stringify(job).length > LONGEST_JOB) return sayInputs('FILE_OF_THIS_ROLLOUT', mergedFields(earlier, added))
  const repeated = added.undo === true ? withoutFields(job, [...NOT_FOR_UNDO, 'task']) : job
  return sayInputs('rollout.json', mergedFields({ ...withoutFields(earlier, JOB_FIELDS), job: repeated }, added))
}

function sayInputs(file: string, fields: Fields): string {
  const second = JSON.stringify(fields)
  return second === '{}' ? `--input-file ${file}` : `--input "$(cat ${file})" --input ${inShell(second)}`
}

/** Returns the command that ends a hold, once for each tool of the reader. */
export function holdCommands({ kind, command, stage }: Hold, { noderoll, temporal }: Reader): string[] {
  if (command === null) return []
  const message =
    kind === 'approval'
      ? ['update', 'execute', '--name', 'approve', '--input', JSON.stringify({ stage, by: 'NAME' })]
      : ['signal', '--name', kind === 'pause' ? 'resume' : 'cancel']
  const stock = temporal && [
    'temporal',
    'workflow',
    ...message,
    ...namespaceOf(temporal),
    '--workflow-id',
    temporal.workflowId,
  ]
  return [...(noderoll ? [command] : []), ...(stock ? [sayCommand(stock)] : [])]
}

function namespaceOf({ namespace }: TemporalUser): string[] {
  return namespace === 'default' ? [] : ['--namespace', namespace]
}
