import { existsSync } from 'node:fs'
import type { Command } from 'commander'
import type { TargetRequest } from '../../client/check-request.ts'
import { NoderollError } from '../../client/noderoll-error.ts'
import { printableLine } from '../../core/text/printable.ts'
import { DEFAULT_SPEC } from '../output/known-spec.ts'
import type { KubeconfigOptions } from './kubeconfig-target.ts'
import { namesKubeconfig, targetOfKubeconfig } from './kubeconfig-target.ts'
import { type GlobalOptions, specFileOption } from './options.ts'
import { readTarget, useDefaultSpecOf } from './spec-file.ts'

export interface FileOption extends KubeconfigOptions {
  readonly file?: string
}

/** What a command works on: a spec, or the rollouts of a cluster. */
export type Subject =
  { readonly kind: 'spec'; readonly file: string } | { readonly kind: 'cluster'; readonly cluster: string }

const SPEC_ENDING = /\.(ya?ml|json)$/i

export function addSpecArgument(command: Command): Command {
  return command.argument('[spec]', 'The same as --file').addOption(specFileOption())
}

export function addClusterArgument(command: Command, about = 'Name of the cluster, or its spec'): Command {
  return command.argument('[cluster]', about).addOption(specFileOption())
}

/** Returns the path of the spec: from the argument, from `--file`, or the default. */
export function specPathOf(argument: string | undefined, { file }: FileOption): string {
  if (argument === undefined) return file ?? defaultSpec('name a spec with --file')
  if (file !== undefined) throw namedTwice(argument, file)
  if (isPath(argument) || SPEC_ENDING.test(argument) || existsSync(argument)) return argument
  const fix = `name the file of a spec. To choose a node or a pool, write --node ${argument} or --pool ${argument}`
  throw new NoderollError('usage', `there is no file ${argument}; ${fix}`)
}

export function subjectOf(argument: string | undefined, { file }: FileOption): Subject {
  if (argument === undefined) return { kind: 'spec', file: file ?? defaultSpec('name a cluster or a spec') }
  if (file !== undefined) throw namedTwice(argument, file)
  if (isPath(argument)) return { kind: 'spec', file: argument }
  // The name of a cluster may contain dots, so the ending alone does not make it a file.
  if (SPEC_ENDING.test(argument)) {
    if (existsSync(argument)) return { kind: 'spec', file: argument }
    const note = `there is no file ${argument}, so noderoll looks for a cluster with this name`
    process.stderr.write(`noderoll: ${printableLine(note)}\n`)
  }
  return { kind: 'cluster', cluster: argument }
}

/** Like `readSubject`, for a command that also works after a drain. Without a spec, it takes the kubeconfig. */
export async function readAnySubject(
  argument: string | undefined,
  options: FileOption & Pick<GlobalOptions, 'knownSpec'>,
): Promise<string | TargetRequest> {
  return usesKubeconfig(argument, options)
    ? targetOfKubeconfig(options)
    : readSubject(subjectOf(argument, options), options)
}

export function usesKubeconfig(argument: string | undefined, options: FileOption): boolean {
  const named = argument ?? options.file
  if (named === undefined) return namesKubeconfig(options) || !existsSync(DEFAULT_SPEC)
  if (!namesKubeconfig(options)) return false
  const why = '--context, --kubeconfig, --as and --records-namespace are only for a call without a spec or a name'
  throw new NoderollError('usage', `${why}; remove them, or remove ${named}`)
}

/** Returns the name of the cluster, or the target in the spec. */
export async function readSubject(
  subject: Subject,
  { knownSpec }: Pick<GlobalOptions, 'knownSpec'>,
): Promise<string | TargetRequest> {
  if (subject.kind === 'spec') return readTarget(subject.file, knownSpec)
  await useDefaultSpecOf(subject.cluster, knownSpec)
  return subject.cluster
}

/** For a command whose last argument is required, such as `[cluster] <count>`. Commander fills them from the left. */
export function clusterAndValue(command: Command): [cluster: string | undefined, value: string] {
  const [first, second] = command.args
  if (second !== undefined) return [first, second]
  if (first !== undefined) return [undefined, first]
  return command.error(`missing required argument '${command.registeredArguments.at(-1)?.name()}'`)
}

function isPath(argument: string): boolean {
  return argument === '-' || /[\\/]/.test(argument)
}

function defaultSpec(otherWay: string): string {
  if (existsSync(DEFAULT_SPEC)) return DEFAULT_SPEC
  const message = `there is no ${DEFAULT_SPEC} in this folder; ${otherWay}. To write a first spec, run: noderoll init`
  throw new NoderollError('usage', message)
}

function namedTwice(argument: string, file: string): NoderollError {
  return new NoderollError('usage', `${argument} cannot be used with --file ${file}; remove one of them`)
}
