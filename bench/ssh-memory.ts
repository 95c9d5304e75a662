import { readFileSync } from 'node:fs'
import { sshEnvironment } from '../src/providers/ssh/environment.js'
import { SshMachines } from '../src/providers/ssh/machines.js'
import { sshOptions } from '../src/providers/ssh/options.js'
import { deadline } from '../test/support/deadline.js'
import { startHosts } from '../test/support/ssh/start-hosts.js'

const SAMPLE_MS = 500

/** Reads this many hosts with real OpenSSH through a jump host. All names lead to one host. */
export async function peakSshMegabytes(count: number): Promise<number> {
  const hosts = await startHosts(['jump', 'target'])
  const ofHosts = new Set(childrenOf(String(process.pid)))
  let peak = 0
  const sample = (): void => {
    peak = Math.max(peak, kibibytesOf(childrenOf(String(process.pid)).filter((pid) => !ofHosts.has(pid))))
  }
  const timer = setInterval(sample, SAMPLE_MS)
  try {
    const nodes = Array.from({ length: count }, (_, index) => `w-${index + 1}=${hosts.host('target').address}`)
    const options = sshOptions.parse({ nodes, jump: hosts.host('jump').address })
    const provider = new SshMachines(options, sshEnvironment({ ...process.env, ...hosts.environment }))
    const unread = (await provider.list(deadline())).machines.find(({ power }) => power !== 'running')
    if (unread) throw new Error(unread.whyUnknown)
    sample()
    return (peak * 1024) / 1e6
  } finally {
    clearInterval(timer)
    await hosts.close()
  }
}

/** Adds up the proportional set size of processes and their descendants, so shared pages count once. */
function kibibytesOf(pids: readonly string[]): number {
  const own = (pid: string): number => Number(/^Pss:\s+(\d+)/m.exec(fileOf(pid, 'smaps_rollup'))?.[1] ?? 0)
  return pids.reduce((sum, pid) => sum + own(pid) + kibibytesOf(childrenOf(pid)), 0)
}

function childrenOf(pid: string): string[] {
  return fileOf(pid, `task/${pid}/children`).match(/\d+/g) ?? []
}

/** Empty for a process that has ended. */
function fileOf(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8')
  } catch (error) {
    if (pid === String(process.pid)) throw error
    return ''
  }
}
