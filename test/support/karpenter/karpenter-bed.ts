import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'vitest'
import { ensureKarpenter } from '../../../scripts/programs/karpenter.mjs'
import type { KubeletScript } from '../../../simulation/kubelets/kubelet-script.ts'
import type { NodeObject } from '../../../simulation/kubelets/node-object.ts'
import { appOf, isReady, POD_TIMES, type PodObject } from '../../../simulation/kubelets/pod-object.ts'
import { PATIENTLY, requireIsolation } from '../cluster/cluster.ts'
import { startControlPlane } from '../kubernetes/control-plane.ts'
import { CommandBed } from '../rollout/command.ts'
import { stopLocalServer, temporalCli } from '../rollout/local-commands.ts'
import { freePort } from '../run/ports.ts'
import { ProcessGroup } from '../run/processes.ts'
import { workflowBundle } from '../temporal/bundle.ts'
import { waitUntil } from '../wait.ts'
import { KwokKubelets, STARTUP_TAINT } from './kwok-kubelets.ts'

export const POOL = 'karpenter.sh/nodepool'
/** The replicas of each Deployment. */
export const APPS = { api: 2, web: 4, admin: 1, coredns: 2 }
/** Longer than a drain waits for room if it knows of no autoscaler. */
const NEW_NODE_DELAY = '35s'
/** The test pod of a move asks it. */
const DNS_SERVICE = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'kube-dns', namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } },
  spec: { selector: { app: 'coredns' }, ports: [{ port: 53, protocol: 'UDP' }] },
}

export interface KarpenterBed {
  readonly commands: CommandBed
  kubectl(...args: string[]): Promise<string>
  /** The names of the nodes that Karpenter has not begun to remove. */
  nodesOf(pool: string): string[]
  node(name: string): NodeObject | undefined
  /** The pool of each Ready pod of an app. */
  poolsOf(app: string): (string | undefined)[]
  /** The fewest Ready pods that each app has had at any moment. */
  readonly fewest: Readonly<Record<string, number>>
}

/**
 * Starts a real control plane and the real Karpenter, which creates two nodes in the NodePool `old`. The NodePool `new`
 * has no node yet. Both keep Karpenter's default: it consolidates at once.
 */
export async function openKarpenterBed(
  { onTestFinished }: TestContext,
  onNewNodes: Partial<KubeletScript> = {},
): Promise<KarpenterBed> {
  requireOnlyLoopback()
  const kube = await startControlPlane({ name: 'prod' })
  const KUBECONFIG = await kube.kubeconfigFile()
  const commands = await CommandBed.open({
    KUBECONFIG,
    TEMPORAL_CLI: await temporalCli(),
    NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
  })
  const processes = new ProcessGroup('karpenter')
  const kubelets = new KwokKubelets(kube.api, (node) => (poolOf(node) === 'new' ? onNewNodes : {}))
  onTestFinished(async () => {
    kubelets.close()
    await stopLocalServer(commands.folder)
    await Promise.all([commands.close(), processes.stop(), kube.stop()])
  })

  const kubectl = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await commands.runProgram(kube.kubectl, args)
    if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`)
    return stdout
  }
  const create = async (...items: object[]): Promise<string> =>
    kubectl('create', '-f', await commands.file('objects.json', { apiVersion: 'v1', kind: 'List', items }))
  const serving = (app: string): PodObject[] =>
    [...kubelets.pods.values()].filter((pod) => appOf(pod) === app && isReady(pod) && !pod.metadata.deletionTimestamp)

  const folder = await ensureKarpenter()
  await kubectl('create', '-f', join(folder, 'crds'))
  await kubectl('wait', '--for=condition=Established', '--timeout=2m', 'crd', '--all')
  await create(...nodePool('old', 2, '0s'), ...workloads(), DNS_SERVICE)
  await processes.start({
    name: 'karpenter',
    program: join(folder, 'karpenter'),
    args: [
      '--disable-leader-election',
      `--metrics-port=${await freePort()}`,
      `--health-probe-port=${await freePort()}`,
    ],
    env: { KUBECONFIG },
  })
  const allRun = (): boolean => Object.entries(APPS).every(([app, replicas]) => serving(app).length === replicas)
  await waitUntil(allRun, { for: 'Karpenter to add nodes for all pods', ...PATIENTLY })
  // Its nodes cost more. Otherwise, Karpenter would begin the move by itself.
  await create(...nodePool('new', 4, NEW_NODE_DELAY))

  const fewest: Record<string, number> = { ...APPS }
  kubelets.onPods = () => {
    for (const [app, count] of Object.entries(fewest)) fewest[app] = Math.min(count, serving(app).length)
  }
  return {
    commands,
    kubectl,
    fewest,
    node: (name) => kubelets.nodes.get(name),
    nodesOf: (pool) =>
      [...kubelets.nodes].flatMap(([name, node]) => (poolOf(node) === pool && !isDisrupted(node) ? name : [])).sort(),
    poolsOf: (app) => serving(app).map(({ spec }) => poolOf(kubelets.nodes.get(spec.nodeName ?? ''))),
  }
}

/** Karpenter listens on all addresses, and has no option against that. */
function requireOnlyLoopback(): void {
  requireIsolation()
  const others = Object.keys(networkInterfaces()).filter((name) => name !== 'lo')
  if (others.length > 0) throw new Error(`Karpenter needs a network with only loopback, but this one has ${others}`)
}

function poolOf(node: NodeObject | undefined): string | undefined {
  return node?.metadata.labels?.[POOL]
}

function isDisrupted({ metadata, spec }: NodeObject): boolean {
  return metadata.deletionTimestamp !== undefined || !!spec.taints?.some(({ key }) => key === 'karpenter.sh/disrupted')
}

function nodePool(name: string, cpus: number, nodeRegistrationDelay: string): object[] {
  const requirements = Object.entries({
    'kubernetes.io/os': 'linux',
    'kubernetes.io/arch': 'amd64',
    'karpenter.sh/capacity-type': 'on-demand',
    'karpenter.kwok.sh/instance-cpu': String(cpus),
  }).map(([key, value]) => ({ key, operator: 'In', values: [value] }))
  const [metadata, nodeClassRef] = [{ name }, { group: 'karpenter.kwok.sh', kind: 'KWOKNodeClass', name }]
  const template = { spec: { requirements, nodeClassRef, startupTaints: [STARTUP_TAINT] } }
  return [
    { apiVersion: 'karpenter.kwok.sh/v1alpha1', kind: 'KWOKNodeClass', metadata, spec: { nodeRegistrationDelay } },
    { apiVersion: 'karpenter.sh/v1', kind: 'NodePool', metadata, spec: { template } },
  ]
}

/** Each pod of `api` needs its own node, so Karpenter cannot merge the two. No workload has a PDB. */
function workloads(): object[] {
  const apart = { labelSelector: { matchLabels: { app: 'api' } }, topologyKey: 'kubernetes.io/hostname' }
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } }
  return Object.entries({ ...APPS, agent: undefined }).map(([app, replicas]) => {
    const labels = { app, ...(app === 'coredns' && { 'k8s-app': 'kube-dns' }) }
    const annotations = { [POD_TIMES.startMs]: '3000', [POD_TIMES.stopMs]: '1000' }
    const containers = [{ name: 'main', image: 'registry.example/app:1', resources: { requests: { cpu: '150m' } } }]
    const template = { metadata: { labels, annotations }, spec: { containers, ...(app === 'api' && { affinity }) } }
    return {
      apiVersion: 'apps/v1',
      kind: replicas === undefined ? 'DaemonSet' : 'Deployment',
      metadata: { name: app, namespace: app === 'coredns' ? 'kube-system' : 'default' },
      spec: { replicas, selector: { matchLabels: { app } }, template },
    }
  })
}
