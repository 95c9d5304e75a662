import { parseArgs } from 'node:util'

export const FAILURES = ['drain', 'start', 'capacity', 'canary', 'app', 'network'] as const
export type Failure = (typeof FAILURES)[number]

export const PROVIDERS = ['simulated', 'azure-vm', 'azure-vmss', 'cloudstack', 'ssh'] as const
export type DemoProvider = (typeof PROVIDERS)[number]

/** Only these resize in place. A new machine would lack the labels and the local volume of the home cluster. */
const HOME_PROVIDERS: readonly DemoProvider[] = ['simulated', 'azure-vm', 'cloudstack']

/** Each job, with the failure that it can show. */
const JOBS = { drain: 'drain', move: 'app' } as const satisfies Record<string, Failure>
export type DemoJob = keyof typeof JOBS

export interface DemoArguments {
  /** The value of `--cluster`. */
  readonly workloads: 'shop' | 'home'
  /** Keep the cluster, Temporal and the worker running until Ctrl-C, for the user's own commands. */
  readonly keep: boolean
  /** Start the clusters `staging` and `prod` instead of `demo`. */
  readonly twoClusters: boolean
  /** The failure that the demo shows, or null. */
  readonly fail: Failure | null
  readonly kubernetes: 'embedded' | 'real'
  readonly provider: DemoProvider
  /** Show the drain of an instance that another client deletes, instead of a rollout. */
  readonly notice: boolean
  /** Run this recipe on the hosts, instead of a release. */
  readonly task: 'patch' | null
  /** Run `noderoll drain` instead of a resize. */
  readonly job: DemoJob | null
  readonly help: boolean
}

export const USAGE = `npm run demo -- [OPTION ...]

Without options, the demo resizes six simulated worker nodes from small to large.

  --keep                    keep the cluster running, for your own init, plan and run.
                            The demo then rolls by itself only with --fail or --notice
  --drain                   drain one node, with a kubeconfig alone. Takes --fail drain
  --move                    move the applications to a new pool. Takes --fail app
  --cluster shop            four applications with several replicas (unless told otherwise)
            home            42 workloads on four worker nodes: single replicas, volumes,
                            operators, and two blockers. The resize takes some minutes
  --two-clusters            with --keep: start the clusters staging and prod
  --fail drain              a disruption budget waits for a pod that gets no node
         start              a machine does not start any more
         capacity           the cloud has no room for the new size
         canary             the first node fails in its soak, and is rolled back
         app                an application crashes on resized nodes, and moves back
         network            pods on a resized node reach no other node
                            The last five need --provider simulated
  --provider simulated      machines in this process (unless told otherwise)
             azure-vm       the unmodified Azure SDK, against a stand-in for Azure
             azure-vmss     the same, but replaces the instances of a scale set
             cloudstack     noderoll's CloudStack client, against a stand-in for CloudStack
             ssh            services on hosts with a real systemd; needs root on Linux
  --notice                  with azure-vmss: drain an instance that another client deletes
  --task patch              with ssh: install the updates of a real apt, and reboot
  --kubernetes embedded     a small Kubernetes API in this process (unless told)
               real         etcd, API server, controllers: the first run takes some
                            minutes to download or build them
  --help                    this

Example: npm run demo -- --fail drain`

/** Parses the command line. Throws an error with a message for the user if an option is invalid. */
export function demoArguments(args: readonly string[]): DemoArguments {
  const { values } = parseArgs({
    args: [...args],
    options: {
      keep: { type: 'boolean', default: false },
      'two-clusters': { type: 'boolean', default: false },
      cluster: { type: 'string', default: 'shop' },
      fail: { type: 'string' },
      kubernetes: { type: 'string', default: 'embedded' },
      provider: { type: 'string', default: 'simulated' },
      notice: { type: 'boolean', default: false },
      task: { type: 'string' },
      drain: { type: 'boolean', default: false },
      move: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  const fail = FAILURES.find((one) => one === values.fail)
  if (values.fail !== undefined && fail === undefined) {
    throw new Error(`--fail takes ${FAILURES.join(', ')}; not ${values.fail}`)
  }
  const { kubernetes } = values
  if (kubernetes !== 'embedded' && kubernetes !== 'real') {
    throw new Error(`--kubernetes takes embedded or real; not ${kubernetes}`)
  }
  const provider = PROVIDERS.find((one) => one === values.provider)
  if (provider === undefined) throw new Error(`--provider takes ${PROVIDERS.join(', ')}; not ${values.provider}`)
  if (provider !== 'simulated' && fail !== undefined && fail !== 'drain') {
    throw new Error(`--fail ${fail} goes with --provider simulated`)
  }
  if (values.notice && (provider !== 'azure-vmss' || fail !== undefined)) {
    throw new Error('--notice goes with --provider azure-vmss, and without --fail')
  }
  const { task = null, keep, notice, help } = values
  if (task !== null && task !== 'patch') throw new Error(`--task takes patch; not ${task}`)
  if (task !== null && provider !== 'ssh') throw new Error('--task goes with --provider ssh')
  const twoClusters = values['two-clusters']
  if (twoClusters && (!keep || provider !== 'simulated' || fail !== undefined)) {
    throw new Error('--two-clusters goes with --keep and --provider simulated, and without --fail')
  }
  const workloads = values.cluster
  if (workloads !== 'shop' && workloads !== 'home') throw new Error(`--cluster takes shop or home; not ${workloads}`)
  const asked: DemoArguments = {
    workloads,
    keep,
    twoClusters,
    notice,
    task,
    job: values.move ? 'move' : values.drain ? 'drain' : null,
    fail: fail ?? null,
    kubernetes,
    provider,
    help,
  }
  if (values.drain && values.move) throw new Error('choose either --drain or --move')
  if (asked.job !== null) checkJob(asked.job, asked)
  if (workloads === 'home') checkHome(asked)
  return asked
}

function checkJob(job: DemoJob, { provider, workloads, twoClusters, fail }: DemoArguments): void {
  if (provider !== 'simulated' || workloads !== 'shop' || twoClusters)
    throw new Error(`--${job} goes without --provider, --cluster and --two-clusters`)
  if (fail !== null && fail !== JOBS[job]) throw new Error(`--${job} takes --fail ${JOBS[job]}; not ${fail}`)
}

function checkHome({ provider, kubernetes, fail, twoClusters }: DemoArguments): void {
  if (!HOME_PROVIDERS.includes(provider)) {
    throw new Error(`--cluster home goes with --provider ${HOME_PROVIDERS.join(', ')}; not ${provider}`)
  }
  const other =
    (kubernetes === 'real' && '--kubernetes real') || (fail && '--fail') || (twoClusters && '--two-clusters')
  if (other) throw new Error(`--cluster home does not go with ${other}; leave out one of them`)
}

/** True if the demo leaves the first rollout to the user. */
export function isForPractice({ keep, fail, notice }: DemoArguments): boolean {
  return keep && fail === null && !notice
}
