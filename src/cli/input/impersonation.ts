// `--as` and `--as-group`, with their meaning in kubectl.

import { type Command, Option } from 'commander'
import { NoderollError } from '../../client/noderoll-error.ts'
import type { OwnLogin } from '../../local/own-login.ts'

export interface ImpersonationOptions {
  readonly as?: string
  readonly asGroup?: readonly string[]
}

export function addImpersonation(command: Command): Command {
  const addGroup = (group: string, others: readonly string[] = []): string[] => [...others, group]
  return command
    .addOption(new Option('--as <user>', 'Act as this user, as with kubectl'))
    .addOption(new Option('--as-group <group>', 'And as this group; repeat it for several').argParser(addGroup))
}

export function impersonationIn({ as, asGroup }: ImpersonationOptions): OwnLogin {
  // An empty name would silently leave the command with the user's own rights.
  const isName = (name: string): boolean => /^[ -~]+$/.test(name) && name.trim() !== ''
  if (![as ?? [], asGroup ?? []].flat().every(isName))
    throw new NoderollError('usage', '--as and --as-group each need a name in ASCII; give one, or remove the option')
  if (asGroup && as === undefined) throw new NoderollError('usage', '--as-group needs a user; add --as USER')
  return { as, asGroups: asGroup }
}

export function impersonationWords({ as, asGroup = [] }: ImpersonationOptions): string[] {
  return [...(as === undefined ? [] : ['--as', as]), ...asGroup.flatMap((group) => ['--as-group', group])]
}
