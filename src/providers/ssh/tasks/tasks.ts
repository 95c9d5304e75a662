import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import type { HostAnswer } from '../../../core/model/task.ts'
import { answerIn, detailsIn } from '../../../core/tasks/answer.ts'
import type { HostEffect } from '../../../core/tasks/changed-hosts.ts'
import { printableLine } from '../../../core/text/printable.ts'
import type { Deadline } from '../../../ports/deadline.ts'
import { PortError } from '../../../ports/errors.ts'
import type { RunState, TaskCall, TaskEnd, TaskRun, Tasks } from '../../../ports/tasks.ts'
import type { Host } from '../inventory.ts'
import { quoted } from '../shell.ts'
import type { SshClient } from '../ssh-client.ts'
import { effectIn, waysBackIn } from './effect.ts'
import { noteLog } from './own-logs.ts'
import { CHECK, EFFECT, INSTALL, LOG_END, START, STATE, TASKS } from './scripts.ts'

const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/bin'
/** apt must ask no questions. needrestart would restart containerd, the kubelet or the unit of the task. */
const UNATTENDED = { DEBIAN_FRONTEND: 'noninteractive', NEEDRESTART_SUSPEND: '1' }

/** Runs `prepare` and `apply` as transient systemd units, which keep their results on the disk of the host. */
export class SshTasks implements Tasks {
  readonly #ssh: SshClient
  readonly #hostOf: (machineId: string) => Promise<Host>

  constructor(ssh: SshClient, hostOf: (machineId: string) => Promise<Host>) {
    this.#ssh = ssh
    this.#hostOf = hostOf
  }

  async check(call: TaskCall, signal: Deadline): Promise<HostAnswer> {
    const output = await this.#withFiles(call, CHECK, [environmentOf(call)], signal)
    const busy = whyBusy(output)
    if (busy !== null) return { kind: 'unknown', why: busy, isBusy: true }
    const [, unfinished, code, said = '', details = ''] =
      /^(unfinished\n)?exit (\d+)\nsaid ([^\n]*)(.*)$/s.exec(output) ?? []
    const log = `${TASKS}/${call.name}/check.log`
    const answer = answerIn(Number(code), said, log)
    this.#noteLog(call, log, answer.kind === 'current' || answer.kind === 'outdated')
    return { ...answer, ...detailsIn(details), isUnfinished: unfinished !== undefined }
  }

  async start(call: TaskCall, run: TaskRun, signal: Deadline): Promise<void> {
    const args = [idOf(run), unitOf(run), run.program, environmentOf(call), call.variables.NODEROLL_CHANGE ?? '']
    const busy = whyBusy(await this.#withFiles(call, START, args, signal))
    if (busy !== null) throw new PortError('refused', busy)
  }

  async stateOf(call: TaskCall, run: TaskRun, signal: Deadline): Promise<RunState> {
    const output = await this.#run(call, STATE, [idOf(run), unitOf(run)], signal)
    const [word, code, bootId = ''] = output.trim().split(' ')
    const log = `${TASKS}/${call.name}/runs/${idOf(run)}/log`
    if (word === 'notStarted') return { kind: word }
    this.#noteLog(call, log, code === '0')
    if (word === 'running') return { kind: word, log, unit: unitOf(run) }
    if (word === 'ended') return { kind: word, log, exitCode: Number(code), bootId }
    if (word === 'killed' || word === 'rebooted') return { kind: 'interrupted', log, hasRebooted: word === 'rebooted' }
    throw new PortError('unreachable', `the host did not report the state of ${run.program}`)
  }

  async effectOf(call: TaskCall, end: TaskEnd | undefined, signal: Deadline): Promise<HostEffect> {
    const last = end === undefined ? '' : `time ${end.outSince ?? '-'} ${new Date().toISOString()}`
    const output = await this.#run(call, EFFECT, [call.variables.NODEROLL_CHANGE ?? '', last], signal)
    const ways = waysBackIn(output)
    if (ways.length === 0) return effectIn(output)
    const asRoot = await this.#ssh.commandForPeople(await this.#hostOf(call.machineId), signal)
    const waysBack = ways.map((what) => ({ what, command: [...asRoot, `${TASKS}/${call.name}/state/revert-${what}`] }))
    return { ...effectIn(output), waysBack }
  }

  #noteLog(call: TaskCall, path: string, hasSucceeded: boolean): void {
    const host = call.variables.NODEROLL_NODE ?? call.machineId
    noteLog({ host, path, readEnd: (signal) => this.#run(call, LOG_END, [path], signal) }, hasSucceeded)
  }

  async #withFiles(call: TaskCall, script: string, args: readonly string[], signal: Deadline): Promise<string> {
    const output = await this.#run(call, script, args, signal)
    if (output !== 'missing\n') return output
    const { files } = await call.folder()
    const all = Buffer.concat(files.map(({ content }) => content))
    const sum = createHash('sha256').update(all).digest('hex')
    const list = files.flatMap(({ path, content }) => [String(content.length), path])
    const host = await this.#hostOf(call.machineId)
    await this.#ssh.run(host, INSTALL, [call.name, call.hash, sum, ...list], signal, Readable.from([all]))
    const again = await this.#run(call, script, args, signal)
    if (again === 'missing\n') throw new PortError('conflict', `${host.name}: another client removed the task's files`)
    return again
  }

  async #run(call: TaskCall, script: string, args: readonly string[], signal: Deadline): Promise<string> {
    return this.#ssh.read(await this.#hostOf(call.machineId), script, [call.name, call.hash, ...args], signal)
  }
}

/** Each program gets the same variables, whatever SSH, sudo and systemd would set. */
function environmentOf({ name, variables }: TaskCall): string {
  const all = { ...variables, ...UNATTENDED, NODEROLL_STATE: `${TASKS}/${name}/state`, HOME: '/root', PATH }
  return `env -i ${Object.entries(all)
    .map(([variable, value]) => quoted(`${variable}=${value}`))
    .join(' ')}`
}

function idOf({ program, id }: TaskRun): string {
  return `${program}-${id.replace(/\W/g, '').slice(-12)}`
}

function unitOf(run: TaskRun): string {
  return `noderoll-task-${idOf(run)}.service`
}

function whyBusy(output: string): string | null {
  const unit = /^busy (\S+)/.exec(output)?.[1]
  if (unit === undefined) return null
  return `a program of an earlier rollout is still running; wait for its end. A stop can leave packages half installed, so end it only if it hangs. To end it, log in to the host and run: systemctl stop ${printableLine(unit)}`
}
