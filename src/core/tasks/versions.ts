import { cannotLoseANode } from '../cluster/quorum.ts'
import { type ClusterNodes, type Member, nameOf, type PooledMachine } from '../model/member.ts'
import { isIncluded, type RolloutSpec } from '../model/spec.ts'
import type { ApiVersions } from '../model/task.ts'

/** How many minor versions a kubelet may be older than the API servers. */
const KUBELET_LAG = 3

export interface VersionProblem {
  readonly name: string
  readonly why: string
}

/** Returns X.Y.Z of a version such as `v1.34.3+k3s1`. A program reports 0.0.0 if its build has set no version. */
export function plainVersion(text: string | null | undefined): string | null {
  return /^v?([1-9]\d*\.\d+\.\d+)/.exec(text ?? '')?.[1] ?? null
}

/** Returns a running version in the form of `wanted`. Some releases of k3s and RKE2 change only the suffix. */
export function versionLike(wanted: string | null, text: string | null | undefined): string | null {
  const plain = plainVersion(text)
  return plain !== null && wanted?.includes('+') ? `${plain}${/\+[\w.-]+/.exec(text ?? '')?.[0] ?? ''}` : plain
}

/** Returns each running version of a host that is not `wanted`, such as `kubelet 1.33.4`. */
export function otherVersions({ machine, node }: PooledMachine, { own }: ApiVersions, wanted: string): string[] {
  const running = { 'API server': own.get(machine.name), kubelet: node?.kubeletVersion }
  return Object.entries(running).flatMap(([what, text]) => {
    const version = versionLike(wanted, text)
    return version === null || version === wanted ? [] : `${what} ${version}`
  })
}

/** Checks the version skew policy of Kubernetes for a rollout that brings its selected hosts to `wanted`. */
export function upgradeProblems(
  cluster: ClusterNodes,
  only: RolloutSpec['only'],
  versions: ApiVersions,
  wanted: string,
): VersionProblem[] {
  const changes = (member: Member): boolean => isIncluded(only, member) && !cannotLoseANode(member.type, cluster)
  const servers = apiServers(cluster, versions, wanted)
  const changing = servers.filter(({ member }) => member !== undefined && changes(member))
  const upgradesServer = changing.some(({ version }) => version === null || compare(version, wanted) < 0)
  const upgradesWorker = cluster.members.some(
    (one) => one.type === 'worker' && changes(one) && versionLike(wanted, one.node?.kubeletVersion) !== wanted,
  )
  const problems: VersionProblem[] = []
  for (const server of servers) {
    const { name, version } = server
    const add = (why: string): number => problems.push({ name, why })
    const isChanging = changing.includes(server)
    if (version === null) add('the version of the API server is unknown; check that it responds')
    else if (upgradesServer && minorOf(wanted) > minorOf(version) + 1)
      add(`${version} → ${wanted} skips a minor version; upgrade to ${sayMinor(minorOf(version) + 1)} first`)
    else if (isChanging && compare(version, wanted) > 0) add(sayDowngrade(version, wanted))
    else if (!isChanging && upgradesWorker && compare(version, wanted) < 0) add(sayServersFirst(version, wanted))
  }
  const kubelets = [
    ...cluster.members.map((member) => ({ node: member.node, isChanging: changes(member), type: member.type })),
    ...cluster.outsiders.map((node) => ({ node, isChanging: false, type: null })),
  ]
  for (const { node, isChanging, type } of kubelets) {
    const version = versionLike(wanted, node?.kubeletVersion)
    if (node === null || version === null) continue
    const oldest = minorOf(wanted) - KUBELET_LAG
    const tooOld = `API server ${wanted} does not support kubelet ${version}; upgrade this kubelet to ${sayMinor(oldest)} first`
    // A worker node has no datastore, so it can go back by a patch version.
    const goesTooFarBack = type === 'worker' ? minorOf(version) > minorOf(wanted) : compare(version, wanted) > 0
    if (isChanging && goesTooFarBack) problems.push({ name: node.name, why: sayDowngrade(version, wanted) })
    else if (upgradesServer && minorOf(version) < oldest) problems.push({ name: node.name, why: tooOld })
  }
  return problems
}

/** Returns why no worker may get the version `wanted` now. */
export function whyWorkersWait(cluster: ClusterNodes, versions: ApiVersions, wanted: string): string[] {
  return apiServers(cluster, versions, wanted).flatMap(({ name, version }) =>
    version !== null && compare(version, wanted) < 0 ? `${name}: ${sayServersFirst(version, wanted)}` : [],
  )
}

interface ApiServer {
  readonly name: string
  readonly version: string | null
  readonly member?: Member
}

/** If a control node's own API server does not report its version, its kubelet stands for it: that is never newer. */
function apiServers({ members, outsiders }: ClusterNodes, { own, any }: ApiVersions, wanted: string): ApiServer[] {
  const ofMember = (member: Member): ApiServer => {
    const { machine, node } = member
    const unit = machine.host?.versions.find(({ service }) => service === 'kube-apiserver')?.now
    return {
      name: nameOf(member),
      member,
      version: versionLike(wanted, own.get(machine.name) ?? unit ?? node?.kubeletVersion ?? any),
    }
  }
  const servers = [
    ...members.filter(({ type }) => type === 'control').map(ofMember),
    ...outsiders
      .filter(({ controlPlane }) => controlPlane)
      .map(({ name, kubeletVersion }) => ({ name, version: versionLike(wanted, kubeletVersion ?? any) })),
  ]
  return servers.length > 0 ? servers : [{ name: 'the control plane', version: versionLike(wanted, any) }]
}

function sayServersFirst(version: string, wanted: string): string {
  return `a worker must not get ${wanted} while an API server has ${version}; upgrade all control nodes first`
}

function sayDowngrade(version: string, wanted: string): string {
  return `${version} → ${wanted} is a downgrade, which Kubernetes does not support; set kubernetesVersion to ${version} or newer`
}

function compare(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true })
}

function minorOf(version: string): number {
  const [major, minor] = version.split('.')
  return Number(major) * 1000 + Number(minor)
}

function sayMinor(minor: number): string {
  return `${Math.floor(minor / 1000)}.${minor % 1000}`
}
