import { glob, readFile, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { WorkflowHandle } from '@temporalio/client'
import { expect } from 'vitest'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import type { Signatures } from '../../../src/local/signatures.ts'
import type { WirePod } from '../../../src/providers/kubernetes/pods/pod-record.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { PODS } from '../../support/rollout/batch-pods.ts'
import type { CommandBed } from '../../support/rollout/command.ts'
import type { RolloutBed, RolloutEnd } from '../../support/rollout/rollout-bed.ts'
import { commandsFor } from '../../support/rollout/run-commands.ts'
import { saveHistory } from '../../support/temporal/record-history.ts'
import { runsFrom } from '../../support/temporal/started-workflows.ts'
import { installRelease, moduleOf, RECORDED_RELEASE, ROOT } from '../releases.ts'
import { type Readers, readingOf } from '../stored-objects.ts'
import { startWorkerOf } from '../upgrade-bed.ts'

export const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases'

const READERS = [
  'providers/kubernetes/records/lease',
  'core/marks/canary',
  'providers/kubernetes/records/record-data',
  'providers/kubernetes/nodes/node-record',
  'core/groups/spare-mark',
  'core/drain/detached',
  'providers/kubernetes/pods/pod-stop',
  'providers/kubernetes/records/drain-data',
  'core/marks/drain',
]

/**
 * Saves what a worker of a release does, for `npm run record-release`. In an ordinary test run, the scenes use the
 * current worker and save nothing. So they still work at the next release.
 */
export class Recorder {
  readonly #bed: RolloutBed

  constructor(bed: RolloutBed) {
    this.#bed = bed
  }

  async startWorker(): Promise<void> {
    await startWorkerOf(this.#bed, RECORDED_RELEASE ?? 'current')
  }

  /** Returns a computer without state, for `noderoll run`. */
  async computer(spec: object): Promise<CommandBed> {
    if (RECORDED_RELEASE === undefined) return commandsFor(spec)
    const { command, bundle } = await installRelease(RECORDED_RELEASE)
    return commandsFor(spec, { NODEROLL_WORKFLOW_BUNDLE: bundle }, command)
  }

  async rollout(name: string, spec: object, outcome = 'done'): Promise<RolloutEnd> {
    return this.end(name, await this.#bed.start(spec), outcome)
  }

  async end(name: string, handle: WorkflowHandle, outcome = 'done'): Promise<RolloutEnd> {
    const end = await this.#bed.endOf(handle)
    expect(outcomeOf(end), sayEnd(end)).toBe(outcome)
    await this.history(name, handle)
    return end
  }

  async workflow(name: string, type: string, input: object): Promise<unknown> {
    const handle = await this.#bed.startType(type, input)
    const result = await handle.result()
    await this.history(name, handle)
    return result
  }

  async history(name: string, handle: WorkflowHandle): Promise<void> {
    if (RECORDED_RELEASE === undefined) return
    const first = (await handle.describe()).raw.workflowExecutionInfo?.firstRunId ?? ''
    const runs = await runsFrom(this.#bed.client, handle.workflowId, first)
    for (const [at, { history }] of runs.entries()) {
      const file = `${RECORDED_RELEASE}-${name}${runs.length > 1 ? `-run-${at + 1}` : ''}.json.gz`
      await saveHistory(join(ROOT, 'test/histories', file), history)
    }
  }

  /** Saves the ConfigMap, the Leases and the marks, with what the release itself reads from them. */
  async objects(name: string, mustContain: RegExp): Promise<void> {
    const bed = this.#bed
    const detached = await bed.kube.api.list(`${PODS}?labelSelector=noderoll.io/detached`)
    const stopped = (await bed.kube.api.list<WirePod>(PODS)).filter(({ spec }) => spec?.activeDeadlineSeconds)
    const { body: lease } = await bed.kube.api.call('GET', `${LEASES}/noderoll`)
    const stored = {
      data: (await bed.record()) ?? {},
      lease: { holderIdentity: '', ...lease.spec },
      leaseAnnotations: withoutComputerName(lease.metadata?.annotations ?? {}),
      lastPatch: (await bed.kube.api.call('GET', `${LEASES}/noderoll-last-patch`)).body.spec,
      annotations: (await bed.nodes()).map(({ metadata }) => metadata.annotations ?? {}),
      taints: (await bed.nodes()).map(({ spec }) => spec.taints ?? []),
      pods: detached.map(({ metadata: { labels = {}, annotations = {} } }) => ({ labels, annotations })),
      stoppedPods: stopped.map(({ metadata: { name, creationTimestamp, annotations }, spec }) => ({
        metadata: { name, creationTimestamp, annotations },
        spec: { activeDeadlineSeconds: spec?.activeDeadlineSeconds },
      })),
    }
    expect(JSON.stringify(stored)).toMatch(mustContain)
    const release = RECORDED_RELEASE
    if (release === undefined) return
    const readers: Readers = Object.assign({}, ...(await Promise.all(READERS.map((path) => moduleOf(release, path)))))
    await saveFixture(`${name}.json`, `${JSON.stringify({ stored, read: readingOf(stored, readers) }, null, 2)}\n`)
  }

  /** Saves the state and the settings of the tasks and recipes on a host, as the text of each file. */
  async files(name: string, host: SimulatedHost, mustContain: RegExp): Promise<void> {
    const files: Record<string, string> = {}
    for (const path of (await host.run('find /etc/noderoll /var/lib/noderoll/tasks -type f 2>/dev/null | sort')).split(
      '\n',
    ))
      files[path] = Buffer.from(await host.run(`base64 '${path}'`), 'base64').toString()
    expect(Object.keys(files).join()).toMatch(mustContain)
    if (RECORDED_RELEASE !== undefined) await saveFixture(`${name}.json.gz`, gzipSync(JSON.stringify(files)))
  }

  /** Saves the files of a state folder without Temporal's database, and a payload that the release has signed there. */
  async stateFolder(name: string, computer: CommandBed, mustContain: RegExp): Promise<void> {
    const folder = join(computer.folder, '.local/state/noderoll')
    const paths = (await Array.fromAsync(glob('{drains,keys,targets}/*', { cwd: folder }))).sort()
    expect(paths.join()).toMatch(mustContain)
    if (RECORDED_RELEASE === undefined) return
    const files: Record<string, string> = {}
    for (const path of paths) files[path] = await readFile(join(folder, path), 'utf8')
    const cluster = basename(paths.at(-1) ?? '', '.json')
    const release = await moduleOf<{ Signatures: typeof Signatures }>(RECORDED_RELEASE, 'local/signatures')
    const context = { type: 'workflow', namespace: 'default', workflowId: `cluster-rollout/${cluster}` } as const
    const payload = { metadata: { encoding: Buffer.from('json/plain') }, data: Buffer.from('"an input"') }
    const [signed] = await new release.Signatures(folder).signing.encode([payload], context)
    await saveFixture(`${name}.json.gz`, gzipSync(JSON.stringify({ files, cluster, context, signed })))
  }
}

function withoutComputerName(annotations: Record<string, string>): Record<string, string> {
  const hide = (text: string): string => text.replaceAll(/"computer":"[^"]*"/g, '"computer":"host"')
  return Object.fromEntries(Object.entries(annotations).map(([key, text]) => [key, hide(text)]))
}

function saveFixture(name: string, content: string | Buffer): Promise<void> {
  return writeFile(join(ROOT, 'test/compatibility/fixtures', `${RECORDED_RELEASE}-${name}`), content)
}
