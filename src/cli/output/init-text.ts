import { inShell } from '../../core/text/shell-word.ts'
import { DEFAULT_SPEC } from './known-spec.ts'

interface WrittenSpec {
  readonly file: string
  readonly cluster: string
  readonly provider: string
  readonly lacksSettings?: boolean
}

/** Says what `init` has written, and what to run next. Its spec for hosts has no setting to change. */
export function initText({ file, cluster, provider, lacksSettings }: WrittenSpec): string {
  const wrote = `wrote ${file} for the cluster ${cluster} (provider ${provider})`
  if (lacksSettings)
    return `${wrote}\nThe spec is incomplete. Fix the error above, then repeat "noderoll init --force" with your other options`
  const named = file === DEFAULT_SPEC ? '' : ` --file ${inShell(file)}`
  const next =
    provider === 'ssh'
      ? [
          `To see the updates of the hosts, run: noderoll plan${named} --task patch`,
          `To install them, run: noderoll run${named} --task patch`,
        ]
      : [
          `Change a setting in this file, then run: noderoll plan${named}`,
          `To roll the nodes, run: noderoll run${named}`,
        ]
  return [wrote, ...next].join('\n')
}
