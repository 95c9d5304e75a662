import { DEFAULT_SPEC } from './known-spec.js'

interface WrittenSpec {
  readonly file: string
  readonly cluster: string
  readonly provider: string
}

/** Says what `init` has written, and what to run next. Its spec for hosts has no setting to change. */
export function initText({ file, cluster, provider }: WrittenSpec): string {
  const named = file === DEFAULT_SPEC ? '' : ` --file ${file}`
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
  return [`wrote ${file} for the cluster ${cluster} (provider ${provider})`, ...next].join('\n')
}
