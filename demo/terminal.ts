import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parse, stringify } from 'yaml'
import { HARMLESS, type Variables, variablesOf } from './variables.ts'
import type { DemoWorld } from './world.ts'

export const FROM_SOURCE = ['--', fileURLToPath(new URL('../src/cli/main.ts', import.meta.url))]

export interface TerminalOptions {
  /** A temporary folder for all files. It is also the home folder of the command `noderoll`. */
  readonly home: string
  /** The first one gives the current context. */
  readonly worlds: readonly [DemoWorld, ...DemoWorld[]]
  readonly temporal: {
    readonly cli: string
    readonly address: string
    readonly namespace: string
    readonly uiUrl: string | undefined
  }
  /** The arguments of Node.js that start noderoll. */
  readonly program: readonly string[]
  readonly workflowBundle: string
  /** Set if the demo's worker has rolled. The commands then use it, so that they fit the advice of that rollout. */
  readonly sharesWorker?: boolean
}

/** The files that let a second terminal use the demo. */
export interface DemoTerminal {
  /** For the command `source` of bash or zsh. */
  readonly script: string
  /** The empty folder in which that terminal then works. */
  readonly folder: string
  readonly kubeconfigFile: string
}

export async function prepareTerminal(options: TerminalOptions): Promise<DemoTerminal> {
  const { home, worlds, temporal, workflowBundle } = options
  const [bin, folder, script] = [join(home, 'bin'), join(home, 'work'), join(home, 'demo.sh')]
  const kubeconfigFile = join(home, 'kubeconfig')
  await Promise.all([mkdir(bin), mkdir(folder)])
  await writeFile(kubeconfigFile, await kubeconfigOf(worlds), { mode: 0o600 })

  const forTools = {
    KUBECONFIG: kubeconfigFile,
    TEMPORAL_ADDRESS: temporal.address,
    TEMPORAL_NAMESPACE: temporal.namespace,
  }
  const variables = {
    ...variablesOf(worlds[0]),
    ...forTools,
    PATH: process.env.PATH ?? '',
    HOME: home,
    NODE_COMPILE_CACHE: join(home, 'compile-cache'),
    NODEROLL_UI_ADDRESS: temporal.uiUrl ?? '',
    NODEROLL_WORKFLOW_BUNDLE: workflowBundle,
    DEMO_SERVERS: [temporal.address, ...worlds.flatMap(serversOf)].join(' '),
  }
  await writeFile(join(bin, 'noderoll'), commandScript(variables, options), { mode: 0o700 })
  await symlink(temporal.cli, join(bin, 'temporal'))
  await writeFile(script, sourcedScript(forTools, bin, folder))
  return { script, folder, kubeconfigFile }
}

const OWN_WORKER = `# Each command brings its own worker, as on a computer without a Temporal server. Only start uses the demo's worker.
case " $* " in *" start "*) ;; *) set -- --local "$@" ;; esac`

function commandScript(variables: Variables, { program, sharesWorker }: TerminalOptions): string {
  const words = [
    ...HARMLESS.map((name) => `\${${name}+"${name}=$${name}"}`),
    ...Object.entries(variables).map(([name, value]) => quoted(`${name}=${value}`)),
    ...[process.execPath, '--import', new URL('fence.mjs', import.meta.url).href, ...program].map(quoted),
  ]
  return `#!/bin/sh
${sharesWorker ? '' : OWN_WORKER}
exec /usr/bin/env -i ${words.join(' \\\n  ')} "$@"
`
}

function sourcedScript(variables: Variables, bin: string, folder: string): string {
  const exports = Object.entries(variables).map(([name, value]) => `export ${name}=${quoted(value)}`)
  return `${exports.join('\n')}
export PATH=${quoted(bin)}:"$PATH"
# The function outlives the demo. So this terminal never falls back to an installed noderoll.
unalias noderoll 2> /dev/null || true
function noderoll { ${quoted(join(bin, 'noderoll'))} "$@"; }
cd ${quoted(folder)}
`
}

function serversOf({ kubernetes, access, variables }: DemoWorld): string[] {
  const urls = [kubernetes.url, ...(access.urls ?? []), ...Object.values(variables)].filter((one) => URL.canParse(one))
  return urls.map((url) => new URL(url).host.replace(/^localhost:/, '127.0.0.1:'))
}

/** Returns one kubeconfig with a context for each cluster, named after it. */
async function kubeconfigOf(worlds: TerminalOptions['worlds']): Promise<string> {
  const files = await Promise.all(
    worlds.map(async ({ spec, kubeconfigFile }) => ({
      name: spec.cluster,
      ...parse(await readFile(kubeconfigFile, 'utf8')),
    })),
  )
  return stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': worlds[0].spec.cluster,
    clusters: files.map(({ name, clusters }) => ({ ...clusters[0], name })),
    users: files.map(({ name, users }) => ({ ...users[0], name })),
    contexts: files.map(({ name }) => ({ name, context: { cluster: name, user: name } })),
  })
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`
}
