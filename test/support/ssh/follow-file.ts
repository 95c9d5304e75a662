import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'

/** Calls `listener` with each new content of a file on these hosts, so that their simulated kubelets can follow it. */
export function followFile(
  hosts: readonly SimulatedHost[],
  path: string,
  listener: (host: string, text: string) => void,
): void {
  const seen = new Map<string, string>()
  const read = async ({ name, root }: SimulatedHost): Promise<void> => {
    // The file is missing while a program replaces it, and after the end of the test.
    const text = (await readFile(join(root, path), 'utf8').catch(() => '')).trim()
    if (text === '' || text === seen.get(name)) return
    seen.set(name, text)
    listener(name, text)
  }
  const timer = setInterval(() => void Promise.all(hosts.map(read)), 100)
  onTestFinished(() => clearInterval(timer))
}
