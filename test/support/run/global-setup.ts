import { randomUUID } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { TestProject } from 'vitest/node'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import { type ControlPlane, startControlPlane } from '../kubernetes/control-plane.ts'
import { onlyEmbedded } from '../kubernetes/embedded-control-plane.ts'
import { type BundleAccess, makeBundle } from '../temporal/make-bundle.ts'
import { startSkippingTemporal } from '../temporal/skipping-server.ts'
import { startTemporal, type TemporalAccess, type TemporalServer } from '../temporal/temporal.ts'
import { type CompiledAccess, compile } from './compile.ts'
import type { ManagedProcess } from './processes.ts'
import { SLOTS, type SlotAccess } from './slots.ts'

/**
 * Vitest's global setup. It starts each server when a test file first requests it. `NODEROLL_TEST_PARTS=none` disables
 * this setup.
 */
export default async function setup(project: TestProject): Promise<(() => Promise<void>) | undefined> {
  if (process.env.NODEROLL_TEST_PARTS === 'none') {
    project.provide('testBed', undefined)
    return undefined
  }
  // Make Go programs collect garbage less often. This uses more memory, but saves CPU time.
  process.env.GOGC ??= '500'
  // Build the control plane's programs here, because the first build takes longer than the time limit of a test hook.
  if (!onlyEmbedded()) await ensureControlPlane()
  const parts = new Parts()
  const secret = randomUUID()
  const server = createServer((incoming, outgoing) => {
    const [, given, ...words] = (incoming.url ?? '').split('/')
    const result = given === secret ? parts.get(words) : Promise.reject(new Error('wrong secret'))
    result.then(
      (answer) => outgoing.end(JSON.stringify(answer)),
      (error: unknown) => outgoing.writeHead(500).end(error instanceof Error ? error.stack : String(error)),
    )
  })
  // Keep idle connections open for a minute. If the server closes a connection while a client is sending a request on
  // it, the client may send the request twice.
  server.keepAliveTimeout = 60_000
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  project.provide('testBed', `http://127.0.0.1:${(server.address() as AddressInfo).port}/${secret}`)
  return async () => {
    server.close()
    server.closeAllConnections()
    await parts.stop()
  }
}

type Answer = SlotAccess | TemporalAccess | BundleAccess | CompiledAccess

class Parts {
  readonly #temporals = new Map<string, Promise<TemporalServer>>()
  readonly #controlPlanes = new Map<string, Promise<ControlPlane>>()
  #bundle: Promise<BundleAccess> | undefined
  #compiled: Promise<CompiledAccess> | undefined

  /**
   * Starts a server if necessary, and returns the data to connect to it. If the path contains an action, performs this
   * action on a process of the server. Examples of paths: `temporal`, `control-plane/1`,
   * `control-plane/1/kube-apiserver/restart`.
   */
  async get([part, slot = '1', name, action]: string[]): Promise<Answer> {
    if (part === 'compiled') {
      this.#compiled ??= compile()
      return this.#compiled
    }
    if (part === 'workflow-bundle') {
      this.#bundle ??= makeBundle()
      return this.#bundle
    }
    if (part === 'temporal' || part === 'skipping-temporal') {
      const { address, uiUrl, cli } = await this.#startedTemporal(part)
      return { address, uiUrl, cli }
    }
    const controlPlane = await this.#startedControlPlane(slot)
    const processes = processesOf(controlPlane)
    if (name === undefined) {
      await Promise.all(processes.map(repair))
    } else {
      const wanted = processes.find((one) => one.name === name)
      if (!wanted) throw new Error(`no process ${name}`)
      if (action === 'kill') await wanted.kill()
      else if (action === 'restart') await wanted.restart()
      else throw new Error(`no action ${action}`)
    }
    return {
      access: controlPlane.access,
      processes: processes.map((one) => ({ name: one.name, pid: one.running ? one.pid : undefined })),
    }
  }

  async stop(): Promise<void> {
    const keepLogs = process.env.NODEROLL_TEST_KEEP_LOGS === '1'
    const stopped = [...this.#temporals.values(), ...this.#controlPlanes.values()].map(async (starting) => {
      // Ignore a failed start here, because the test file that requested the server has already received the error.
      const part = await starting?.catch(() => undefined)
      await part?.stop({ keepLogs })
      if (part && 'access' in part && keepLogs) console.log(`logs are kept in ${part.access.folder}`)
    })
    const compiled = await this.#compiled?.catch(() => undefined)
    if (compiled !== undefined) await rm(compiled.folder, { recursive: true, force: true })
    await Promise.all(stopped)
  }

  #startedTemporal(part: string): Promise<TemporalServer> {
    const namespaces = Array.from({ length: SLOTS }, (_, index) => `slot-${index + 1}`)
    return this.#temporals.getOrInsertComputed(part, () =>
      part === 'temporal' ? startTemporal({ namespaces, ui: true }) : startSkippingTemporal(namespaces),
    )
  }

  #startedControlPlane(slot: string): Promise<ControlPlane> {
    let starting = this.#controlPlanes.get(slot)
    if (!starting) {
      starting = startControlPlane({
        name: `slot-${slot}`,
        users: ['noderoll', { name: 'kubelet', groups: ['system:masters', 'system:nodes'] }],
        // As on GKE. It changes only the pods that ask for a device.
        apiServerArgs: ['--enable-admission-plugins=ExtendedResourceToleration'],
      })
      this.#controlPlanes.set(slot, starting)
    }
    return starting
  }
}

function processesOf({ etcd, apiServers, controllerManager, scheduler }: ControlPlane): ManagedProcess[] {
  return [...etcd, ...apiServers, controllerManager, scheduler].filter((one) => one !== undefined)
}

/** Resumes or restarts a process that an earlier test file has paused or killed. */
async function repair(one: ManagedProcess): Promise<void> {
  if (one.running) one.resume()
  else await one.start()
}
