import { isReady, PATIENTLY, type RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { AGENT, type Workload } from '../../test/support/cluster/workloads.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { restartsOf } from './harm.ts'
import { changedNodes, type GoodChange, LIMIT_SECONDS, WEB } from './scenario.ts'

const NEVER_READY: Workload = { name: 'never-ready', replicas: 1, startSeconds: 86_400 }
const OLD_LOOP: Workload = { name: 'old-loop', replicas: 1, startSeconds: 0, withoutHostService: 'crashes' }
const OLD_RESTARTS = 3
const API: Workload = { name: 'api', replicas: 2, startSeconds: 2 }

// A node has room for one pod of each. So a moved pod of `web` preempts a placeholder, and the last one stays Pending.
const LARGE_WEB: Workload = { ...WEB, container: { resources: { requests: { memory: '700Mi' } } } }
const PLACEHOLDER: Workload = {
  name: 'placeholder',
  replicas: 4,
  startSeconds: 0,
  pod: { priorityClassName: 'placeholder', terminationGracePeriodSeconds: 0 },
  container: { resources: { requests: { memory: '3000Mi' } } },
}

export const GOOD_CHANGES: readonly GoodChange[] = [
  {
    kind: 'good',
    name: 'old-damage',
    limitSeconds: LIMIT_SECONDS,
    setUp: deployOldDamage,
    events: [{ afterReboots: 2, happen: killContainerOnChangedNode }],
  },
  {
    kind: 'good',
    name: 'busy-cluster',
    limitSeconds: LIMIT_SECONDS,
    setUp: deployPlaceholders,
    events: [
      { afterReboots: 1, happen: (cluster) => cluster.kubectl('set', 'env', 'deployment/api', 'VERSION=2') },
      { afterReboots: 2, happen: (cluster) => cluster.kubectl('scale', 'deployment/api', '--replicas=4') },
      { afterReboots: 3, happen: (cluster) => cluster.kubectl('scale', 'deployment/api', '--replicas=1') },
    ],
  },
  {
    kind: 'good',
    name: 'broken-previews',
    limitSeconds: LIMIT_SECONDS,
    setUp: deployFirstPreviews,
    events: [1, 2, 3, 4].map((afterReboots) => ({
      afterReboots,
      happen: (cluster) => cluster.create(previewsOf(afterReboots)),
    })),
  },
]

/** The Deployments of a pull request. None of them ever runs. */
function previewsOf(request: number): Workload[] {
  const preview = { replicas: 1, startSeconds: 0 }
  return [
    { ...preview, name: `pr-${request}-no-image`, container: { image: 'registry.example.com/never-built:1' } },
    { ...preview, name: `pr-${request}-exits`, container: { args: ['--unknown-flag'] } },
    { ...NEVER_READY, name: `pr-${request}-never-ready` },
  ]
}

async function deployFirstPreviews(cluster: RealCluster): Promise<Workload[]> {
  await cluster.deploy([WEB, AGENT])
  await cluster.create(previewsOf(0))
  return [WEB, AGENT]
}

async function deployOldDamage(cluster: RealCluster): Promise<Workload[]> {
  await cluster.create([NEVER_READY, OLD_LOOP])
  await cluster.deploy([WEB, AGENT])
  const isLooping = async (): Promise<boolean> =>
    (await cluster.podsOf(OLD_LOOP)).some((pod) => restartsOf(pod) >= OLD_RESTARTS)
  await waitUntil(isLooping, { for: 'the old crash loop', ...PATIENTLY })
  return [WEB, AGENT]
}

async function deployPlaceholders(cluster: RealCluster): Promise<Workload[]> {
  await cluster.kubectl('create', 'priorityclass', 'placeholder', '--value=-10')
  await cluster.deploy([LARGE_WEB])
  await cluster.deploy([PLACEHOLDER, API, AGENT])
  return [LARGE_WEB, API, AGENT]
}

async function killContainerOnChangedNode(cluster: RealCluster): Promise<void> {
  const { spec, status } = await waitUntil(
    async () =>
      (await cluster.podsOf(WEB)).find((pod) => isReady(pod) && changedNodes(cluster).includes(pod.spec.nodeName)),
    { for: 'a pod of web on a changed node', ...PATIENTLY },
  )
  const id: string = status.containerStatuses[0].containerID.replace('containerd://', '')
  await cluster.hosts.host(spec.nodeName).run(`ctr --namespace k8s.io tasks kill --signal SIGKILL ${id}`)
}
