import { readFile } from 'node:fs/promises'
import { expect, onTestFinished } from 'vitest'
import { parseAllDocuments } from 'yaml'
import type { DrainRequest } from '../../../src/spec/schema.ts'
import { freePort } from '../run/ports.ts'
import { workflowBundle } from '../temporal/bundle.ts'
import { withDefaultPortAt } from '../temporal/default-port.ts'
import { waitUntil } from '../wait.ts'
import { isCordoned, labelNodes } from './batch-nodes.ts'
import { PODS, podsOf } from './batch-pods.ts'
import { CommandBed, type CommandProcess, type Ended } from './command.ts'
import { stopLocalServer, temporalCli } from './local-commands.ts'
import type { RolloutBed } from './rollout-bed.ts'

/** Agrees, and shortens the proof of each moved pod to three seconds. */
export const AT_ONCE = '--yes --ready-timeout 1m'

/** A field of a spec, unless the text says how to set it without one. */
const FIELD =
  /(?<![\w./-])(drain|drainNodes|workloads|kubernetes|verify|preflight|acceptDataLoss|machines|pools)\.(?!yaml)[a-zA-Z.]+(?![\w./-]|\s+\(in\s+a\s+spec)|\b(batchTimeout|[a-z]*[mM]axUnavailable(?!:)|rollout\.yaml|SPEC)\b/g

export interface DrainShell {
  readonly commands: CommandBed
  /** `text` has both streams on one line. Fails if a message names a field of a spec. */
  run(line: string): Promise<Ended & { readonly text: string }>
  start(line: string): CommandProcess
}

/** An empty folder on a computer that has only noderoll and a kubeconfig. By default, its user is an administrator. */
export async function drainShell({ kube }: RolloutBed, kubeconfig?: string): Promise<DrainShell> {
  const commands = await CommandBed.open({
    ...withDefaultPortAt(await freePort()),
    KUBECONFIG: kubeconfig ?? (await kube.kubeconfigFile('admin', kube.url, { context: 'prod' })),
    TEMPORAL_CLI: await temporalCli(),
    NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
  })
  onTestFinished(async () => {
    await stopLocalServer(commands.folder)
    await commands.close()
  })
  return {
    commands,
    start: (line) => commands.start(line.split(' ')),
    async run(line) {
      const ended = await commands.run(line.split(' '))
      const text = `${ended.stdout} ${ended.stderr}`.replace(/\s+/g, ' ')
      expect.soft(text.match(FIELD), text).toBeNull()
      return { ...ended, text }
    },
  }
}

/** Applies the role binding of deploy/start-first.yaml for the worker of the tests, until the test ends. */
export async function allowDrain({ kube }: RolloutBed): Promise<void> {
  const objects = parseAllDocuments(
    await readFile(new URL('../../../deploy/start-first.yaml', import.meta.url), 'utf8'),
  )
  const binding = objects.map((one) => one.toJS()).find(({ kind }) => kind === 'ClusterRoleBinding')
  const { apiGroup } = binding.roleRef
  const path = `/apis/${apiGroup}/v1/clusterrolebindings`
  await kube.api.ok('POST', path, { ...binding, subjects: [{ apiGroup, kind: 'User', name: 'noderoll' }] })
  onTestFinished(async () => void (await kube.api.call('DELETE', `${path}/${binding.metadata.name}`)))
  const noderoll = kube.apiOf('noderoll')
  await waitUntil(async () => (await noderoll.call('PATCH', `${PODS}/missing`, {})).status === 404, { for: 'the role' })
  noderoll.close()
}

/** The input of a drain for a worker of the bed. */
export function drainSpec(bed: RolloutBed, drainNodes: DrainRequest['drainNodes']): DrainRequest {
  const { cluster, kubernetes } = bed.target()
  return { cluster, kubernetes, drainNodes, workloads: { timeout: '1m' } }
}

/** Starts the nodes w-1 and w-2 with the label pool=old, and w-3 and w-4 with pool=new. */
export async function startTwoPools(bed: RolloutBed, labels: Record<string, string> = {}): Promise<void> {
  await bed.startCluster({ workers: 4 })
  await labelNodes(bed, ['w-1', 'w-2'], { pool: 'old', ...labels })
  await labelNodes(bed, ['w-3', 'w-4'], { pool: 'new', ...labels })
}

export async function cordonedNodes(bed: RolloutBed): Promise<string[]> {
  return (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)
}

/** Returns the node of each pod of an app. */
export async function nodesOf({ kube }: RolloutBed, app: string): Promise<string[]> {
  return (await podsOf(kube.api, app)).map(({ spec }) => spec.nodeName).sort()
}

/** Returns the fields of a pod that mounts an emptyDir at this path. */
export function withEmptyDir(mountPath: string): object {
  const containers = [{ name: 'main', image: 'registry.example/app:1', volumeMounts: [{ name: 'files', mountPath }] }]
  return { containers, volumes: [{ name: 'files', emptyDir: {} }] }
}
