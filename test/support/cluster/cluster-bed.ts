import { expect, onTestFinished } from 'vitest'
import { UPGRADE, type Upgrade } from '../../../scripts/programs/cluster-programs.mjs'
import { Installation, type RolloutEnd, type Spec } from './installation.ts'
import { isReady, NODES, RealCluster } from './real-cluster.ts'
import { type Release, specOfRelease } from './release.ts'
import { type Traffic, underTraffic } from './traffic.ts'
import { AGENT, SINGLE, WEB, type Workload } from './workloads.ts'

/** A bad release runs into these limits. They are long enough for a restored node on a busy machine. */
const SHORT_LIMITS: Partial<Spec> = { verify: { timeout: 45 }, drain: { timeout: 45 }, workloads: { timeout: 30 } }

/** A new real cluster with workloads and noderoll, for one test. */
export class ClusterBed {
  readonly cluster: RealCluster
  readonly noderoll: Installation

  private constructor(cluster: RealCluster, noderoll: Installation) {
    this.cluster = cluster
    this.noderoll = noderoll
  }

  static async open(versions: Upgrade = UPGRADE, web: Workload = WEB): Promise<ClusterBed> {
    const cluster = await RealCluster.start(versions)
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') console.log(await describe(cluster))
      await cluster.close()
    })
    const [noderoll] = await Promise.all([Installation.start(cluster), cluster.deploy([web, SINGLE, AGENT])])
    onTestFinished(() => noderoll.close())
    return new ClusterBed(cluster, noderoll)
  }

  /** Checks that the rollout succeeds, that all workloads run at its end, and that `web` loses no request. */
  async expectToComplete(spec: Spec): Promise<Traffic> {
    const [, traffic] = await underTraffic(this.cluster, async () => {
      const { code, errors } = await this.roll(spec)
      expect(code, errors).toBe(0)
      expect(await this.cluster.unsettledWorkloads()).toEqual([])
      await this.expectNodesInService()
    })
    expect(traffic.failuresOf(WEB)).toEqual([])
    return traffic
  }

  /**
   * Checks that the rollout fails, that every node works with its old files afterwards, and that `web` loses no
   * request. Returns noderoll's error, and the nodes on which a service of the release has restarted.
   */
  async expectToStop(release: Release, rules: Partial<Spec> = {}): Promise<{ errors: string; changed: string[] }> {
    const paths = Object.values(release).flatMap(({ files }) => files.map(({ to }) => to))
    const readFiles = () => this.onNodes(`sha256sum ${paths.join(' ')}`)
    const readStarts = () => this.onNodes(`systemctl show -p InvocationID ${Object.keys(release).join(' ')}`)
    const [oldFiles, oldStarts] = [await readFiles(), await readStarts()]
    const spec = await specOfRelease(release, this.cluster)

    const [errors, traffic] = await underTraffic(this.cluster, async () => {
      const end = await this.roll({ ...spec, ...SHORT_LIMITS, ...rules })
      expect(end.code).toBeGreaterThan(0)
      expect(await readFiles()).toEqual(oldFiles)
      await this.expectNodesInService()
      return end.errors
    })
    expect(traffic.failuresOf(WEB)).toEqual([])
    expect(errors).not.toMatch(/\bforce\b/)
    const starts = await readStarts()
    return { errors, changed: NODES.filter((_, index) => starts[index] !== oldStarts[index]) }
  }

  /** A broken node can be Ready, so this also starts a new pod on each node. */
  async expectNodesInService(): Promise<void> {
    const nodes = await this.cluster.nodeObjects()
    const inService = nodes.filter((node) => isReady(node) && node.spec.unschedulable !== true)
    expect(inService.map(({ metadata }) => metadata.name)).toEqual(NODES)
    await this.cluster.deploy([{ ...AGENT, name: `probe-${Date.now()}` }])
  }

  /** Runs a rollout, and prints what an operator would see. */
  async roll(spec: Spec): Promise<RolloutEnd> {
    const end = await this.noderoll.roll(spec)
    console.log(end.output)
    return end
  }

  onNodes(command: string): Promise<string[]> {
    return Promise.all(this.cluster.nodes.map((node) => node.run(command)))
  }

  /** Returns what each kubelet reports in a field of `status.nodeInfo`. */
  async reported(field: 'bootID' | 'kubeletVersion' | 'containerRuntimeVersion'): Promise<string[]> {
    return (await this.cluster.nodeObjects()).map(({ status }) => status.nodeInfo[field])
  }
}

async function describe(cluster: RealCluster): Promise<string> {
  const objects = await cluster.kubectl('get', 'nodes,pods', '--output=wide').catch(String)
  return `${objects}\n${await cluster.logs()}`
}
