import type { SimulatedCluster } from '../../../simulation/cluster.ts'
import type { ManagedProcess } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import { type ControlPlane, ControlPlaneClient, type ControlPlaneOptions, startControlPlane } from './control-plane.ts'
import type { ControlPlanePart } from './embedded-control-plane.ts'

/**
 * A control plane of real etcd members and API servers. Each process runs only while its simulated machine is on. If
 * the control plane is stacked, each machine has one etcd member and one API server. Otherwise, the etcd members have
 * their own machines.
 */
export class StackedControlPlane extends ControlPlaneClient {
  readonly apiServer: ControlPlanePart
  readonly etcd: ControlPlanePart
  readonly controllerManager: ControlPlanePart
  readonly scheduler: ControlPlanePart
  readonly members: readonly ManagedProcess[]
  readonly apiServers: readonly ManagedProcess[]
  readonly #plane: ControlPlane

  private constructor(plane: ControlPlane) {
    super(plane.access)
    const { apiServer, etcd, controllerManager, scheduler, apiServers } = plane
    const [first] = etcd
    if (first === undefined || controllerManager === undefined || scheduler === undefined)
      throw new Error('The control plane has no etcd, controller manager or scheduler')
    this.apiServer = apiServer
    this.etcd = first
    this.controllerManager = controllerManager
    this.scheduler = scheduler
    this.members = etcd
    this.apiServers = apiServers
    this.#plane = plane
  }

  static async start(members: number, options: ControlPlaneOptions = {}): Promise<StackedControlPlane> {
    return new StackedControlPlane(
      await startControlPlane({
        etcdMembers: members,
        stacked: true,
        ...options,
        users: ['noderoll', { name: 'kubelet', groups: ['system:masters', 'system:nodes'] }],
      }),
    )
  }

  get adminToken(): string {
    return this.token('admin')
  }

  /**
   * Assigns the processes to machines: the first etcd member and the first API server run on `c-1`, the second ones on
   * `c-2`, and so on.
   */
  liveOn({ cloud, machines }: SimulatedCluster, prefix = 'c-'): void {
    for (const [at, member] of this.members.entries()) {
      const machine = machines.find(({ name }) => name === `${prefix}${at + 1}`)
      const apiServer = prefix === 'c-' ? this.apiServers[at] : undefined
      const processes = [member, ...(apiServer === undefined ? [] : [apiServer])]
      let done: Promise<unknown> = Promise.resolve()
      cloud.machineChanges.subscribe((changed) => {
        if (changed === machine) done = done.then(() => follow(processes, () => machine.power === 'running'))
      })
    }
  }

  /** Returns the `etcd` section of a spec, with the URLs of the etcd member and the API server on each machine. */
  etcdAccess(caFile: string, prefix = 'c-') {
    const named = (urls: readonly string[] = [], letter: string) => urls.map((url, at) => `${letter}${at + 1}=${url}`)
    return {
      provider: 'etcd',
      members: named(this.access.etcdUrls, prefix),
      apiServers: named(this.access.urls, 'c-'),
      apiServerCaFile: caFile,
    }
  }

  /**
   * Adds kubeadm's annotations to the static pods. noderoll reads the URLs of the etcd members and API servers from
   * these annotations.
   */
  async noteAddresses(): Promise<void> {
    const { urls, etcdUrls = [] } = this.access
    for (const [at, url] of etcdUrls.entries()) {
      const endpoint = urls[at]?.replace('https://', '')
      await this.#annotate(`etcd-c-${at + 1}`, 'etcd.advertise-client-urls', url)
      await this.#annotate(`kube-apiserver-c-${at + 1}`, 'kube-apiserver.advertise-address.endpoint', endpoint)
    }
  }

  async #annotate(pod: string, key: string, value: string | undefined): Promise<void> {
    const annotations = { [`kubeadm.kubernetes.io/${key}`]: value }
    const path = `/api/v1/namespaces/kube-system/pods/${pod}`
    // Retry, because the kubelet creates this pod only after its node has registered.
    await waitUntil(async () => (await this.api.call('PATCH', path, { metadata: { annotations } })).status === 200, {
      for: `static pod ${pod}`,
    })
  }

  /** Resumes or restarts all processes that a test has paused or killed. */
  async repair(): Promise<void> {
    for (const one of [...this.members, ...this.apiServers]) if (one.running) one.resume()
    const down = [...this.members, ...this.apiServers].filter((one) => !one.running)
    await Promise.all(down.map((one) => one.start()))
    await waitUntil(
      async () => {
        const answers = await Promise.all((this.access.etcdUrls ?? []).map((url) => fetch(`${url}/health`)))
        return answers.every(({ ok }) => ok)
      },
      { for: 'every member to be healthy' },
    )
  }

  async stop(): Promise<void> {
    this.close()
    await this.#plane.stop()
  }
}

/** Kills the processes if their machine is off. Otherwise, starts them one after another. */
async function follow(processes: readonly ManagedProcess[], isOn: () => boolean): Promise<void> {
  if (!isOn()) {
    await Promise.all(processes.map((one) => one.kill()))
    return
  }
  for (const one of processes) {
    if (!one.running && isOn()) await one.start()
  }
}
