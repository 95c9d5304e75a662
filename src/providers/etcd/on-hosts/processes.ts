import { parse } from 'yaml'
import { options } from '../../../core/text/command-options.ts'
import type { Deadline } from '../../../ports/deadline.ts'
import { PortError } from '../../../ports/errors.ts'
import type { Shell } from '../../../ports/shell.ts'
import { K3S_SERVER, K3S_SETTINGS, k3sApiServerFlags } from './k3s.ts'

/** A running etcd or API server. */
export interface ServerProcess {
  readonly program: string
  readonly pid: string
  readonly command: readonly string[]
}

export interface HostReport {
  readonly bootId: string
  readonly hostname: string
  readonly processes: readonly ServerProcess[]
}

/**
 * Ignores processes in other networks, such as an etcd that runs as a workload.
 * With its option `log`, k3s runs the server in a child named `exe` (k3s: pkg/cli/cmds/log_linux.go).
 */
const PROCESSES = `
echo "boot $(cat /proc/sys/kernel/random/boot_id)"
echo "hostname $(uname -n)"
network=$(readlink /proc/self/ns/net)
for file in $(grep -lxsE 'etcd|kube-apiserver|${K3S_SERVER}|exe' /proc/[0-9]*/comm || true); do
  at=\${file%/comm}
  [ "$(readlink "$at/ns/net" || true)" = "$network" ] || continue
  name=$(cat "$file" || true)
  if [ "$name" = exe ]; then
    name=$(grep -sx ${K3S_SERVER} "/proc/$(sed -n 's/^PPid:[^0-9]*//p' "$at/status")/comm") || continue
  fi
  echo "process \${at#/proc/} $name"
  cat "$at/environ" | tr '\\0' '\\n' | grep -E '^ETCD_[A-Z_]*(_URLS|_FILE)=' | sed 's/^/variable /'
  cat "$at/cmdline" | tr '\\0' '\\n' | sed 's/^/argument /'
done
`

/** Defines a function that returns the path at which the host sees a file of the process `$pid`. */
export const FILE_OF = `
file_of() {
  case $1 in
    '') ;;
    /*) if [ -e "/proc/$pid/root$1" ]; then printf %s "/proc/$pid/root$1"; else printf %s "$1"; fi ;;
    *) printf %s "/proc/$pid/cwd/$1" ;;
  esac
}
`

const CONFIG_FILE = `${FILE_OF}
pid=$1
head -c 65536 "$(file_of "$2")"
`

/** Reads the identity of a host, and the options of its running servers. */
export async function readHost(shell: Shell, signal: Deadline): Promise<HostReport> {
  const report = reportIn(await shell.read(PROCESSES, [], signal))
  const processes = report.processes.map(async (one) => {
    if (one.program === K3S_SERVER) return serversInK3s(shell, one.pid, signal)
    const path = one.program === 'etcd' ? optionOf(one, 'config-file') : undefined
    if (path === undefined) return one
    // With a configuration file, etcd ignores all flags and variables.
    const text = await shell.read(CONFIG_FILE, [one.pid, path], signal)
    return { ...one, command: flagsInConfig(text, `${path} on ${shell.name}`) }
  })
  return { ...report, processes: (await Promise.all(processes)).flat() }
}

async function serversInK3s(shell: Shell, pid: string, signal: Deadline): Promise<ServerProcess[]> {
  const [url = '', ...lines] = (await shell.read(K3S_SETTINGS, [pid], signal)).split('\n')
  const config = lines.join('\n')
  const where = `db/etcd/config of k3s on ${shell.name}`
  return [
    ...(config.trim() === '' ? [] : [{ program: 'etcd', pid, command: flagsInConfig(config, where) }]),
    ...(URL.canParse(url) ? [{ program: 'kube-apiserver', pid, command: k3sApiServerFlags(new URL(url)) }] : []),
  ]
}

export function optionOf(process: ServerProcess, name: string): string | undefined {
  return options(process, name).at(-1) || undefined
}

export function reportIn(output: string): HostReport {
  const [head = '', ...parts] = output.split(/^process /m)
  const linesIn = (text: string, kind: string): string[] => text.match(new RegExp(`(?<=^${kind} ).*`, 'gm')) ?? []
  const processes = parts.flatMap((part): ServerProcess[] => {
    const [, pid = '', program = ''] = /^(\d+) (\S+)/.exec(part) ?? []
    const given = linesIn(part, 'argument')
    if (given.length === 0 || ['grpc-proxy', 'gateway'].includes(given[1] ?? '')) return []
    // etcd also accepts flags with one dash.
    const flags = given.map((one) => one.replace(/^-(?=\w)/, '--'))
    return [{ program, pid, command: [...linesIn(part, 'variable').map(asFlag), ...flags] }]
  })
  return { bootId: linesIn(head, 'boot')[0] ?? '', hostname: linesIn(head, 'hostname')[0] ?? '', processes }
}

function asFlag(variable: string): string {
  return variable.replace(/^ETCD_(\w+)/, (_, name: string) => `--${name.toLowerCase().replaceAll('_', '-')}`)
}

function flagsInConfig(text: string, where: string): string[] {
  try {
    const config: Record<string, unknown> = parse(text, { logLevel: 'error' })
    const all = Object.entries({ ...config, ...Object(config['client-transport-security']) })
    return all.flatMap(([name, value]) => (typeof value === 'string' ? [`--${name}=${value}`] : []))
  } catch {
    throw new PortError('unreachable', `${where}, the configuration file of etcd, is not valid YAML; correct it`)
  }
}
