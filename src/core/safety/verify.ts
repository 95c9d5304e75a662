import { cloudIdOf, matchGuests } from '../cluster/guest-match.ts'
import { whyDown } from '../cluster/quorum.ts'
import type { Baseline, BatchNode } from '../model/batch.ts'
import { sayDifference } from '../model/difference.ts'
import type { EtcdView, Health } from '../model/etcd.ts'
import { type Machine, type StrategyName, sayPower, usualStrategy } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Offer } from '../model/offer.ts'
import type { PoolSettings } from '../model/pool.ts'
import { sayReadiness } from '../offer/faults.ts'
import { differences } from '../pools/differences.ts'
import { rulesOf } from '../strategies/rules.ts'
import { whyUnfitForPods } from './fit-for-pods.ts'

export interface VerifyFacts {
  readonly machine: Machine | null
  readonly node: NodeRecord | null
  /** Null if the machine runs no etcd member. */
  readonly etcd: EtcdView | null
  /** Null if the machine runs no API server. */
  readonly apiServer: Health | null
}

export interface Expected {
  /** Boot id before the stop. Null if the machine was off and had no boot id: any boot id then counts as new. */
  readonly bootId: string | null
  readonly before?: Offer | undefined
  readonly startupTaints?: readonly string[] | undefined
  readonly settings: PoolSettings
  /** The strategy decides what proves the change. Default: the usual strategy of the machine. */
  readonly strategy?: StrategyName | undefined
  readonly needsNode: boolean
  readonly name: string
}

/**
 * Returns why the node is not back in service yet (CKS-18). Only a new boot id proves the restart (B10), because the
 * Ready condition may be older than the restart. Do not compare times instead: the node's clock may be wrong.
 */
export function whyNotBack(expected: Expected, facts: VerifyFacts): string[] {
  const why: string[] = []
  const { machine, node } = facts
  if (machine === null) why.push('the provider does not list its machine')
  else {
    if (machine.power !== 'running') why.push(sayPower('its machine', machine))
    const found = machine.host && machine.power === 'unknown' ? [] : differences(machine, expected.settings)
    why.push(...found.map((one) => `its machine does not have the configured settings: ${sayDifference(one)}`))
  }
  if (expected.needsNode) why.push(...whyNodeNotBack(expected, node, machine))
  return [...why, ...whyControlPlaneNotBack(expected.name, facts)]
}

/** Returns why the etcd member or the API server of the node `name` is not healthy. */
export function whyControlPlaneNotBack(
  name: string,
  { etcd, apiServer }: Pick<VerifyFacts, 'etcd' | 'apiServer'>,
): string[] {
  const why: string[] = []
  if (etcd?.kind === 'unknown') why.push(`could not read the etcd members: ${etcd.why}`)
  if (etcd?.kind === 'members') {
    // If a machine was replaced, etcd may list two members with its name. It is sufficient if one of them is healthy.
    const own = etcd.members.filter((member) => member.name === name)
    const down = own.length === 0 ? [whyDown(undefined)] : own.map(whyDown)
    if (!down.includes(null)) why.push(`its etcd member ${down.join(', ')}`)
  }
  if (apiServer !== null && apiServer.kind !== 'ok') why.push(`its API server is not ready: ${apiServer.why}`)
  return why
}

function whyNodeNotBack(expected: Expected, node: NodeRecord | null, machine: Machine | null): string[] {
  if (node === null) return ['the node has not joined the cluster yet']
  const why: string[] = []
  const strategy = machine === null ? 'restart' : (expected.strategy ?? usualStrategy(machine))
  const unchanged = rulesOf({ strategy }).whyUnchanged(node, expected.bootId)
  const hostBoot = machine?.host?.bootId
  if (unchanged !== null) why.push(unchanged)
  else if (hostBoot !== undefined && node.bootId !== null && node.bootId !== hostBoot)
    why.push('the node does not report the boot id of its host')
  if (node.ready !== 'ready') why.push(`the node ${sayReadiness(node)}`)
  // Until the node has restarted and is Ready, it may report old taints and an old CPU and memory size.
  return why.length > 0 ? why : whyUnfitForPods(node, machine, expected.before, expected.startupTaints)
}

/** Returns the system UUID of a node, or null if another node has the same UUID. Cloned machines can share a UUID. */
export function ownSystemUuid(node: NodeRecord, nodes: readonly NodeRecord[]): string | null {
  const isShared = nodes.some((other) => other.name !== node.name && other.systemUuid === node.systemUuid)
  return isShared ? null : node.systemUuid
}

/** Finds the Node of a machine that had no Node when its batch was planned. */
export function nodeOf(nodes: readonly NodeRecord[], job: BatchNode): NodeRecord | null {
  const guestsOf = matchGuests([job])
  const isItsNode = (node: NodeRecord): boolean =>
    job.guest === undefined ? node.name === job.machineName : guestsOf(node).length > 0
  return nodes.find((node) => isSameMachine(node, job) ?? isItsNode(node)) ?? null
}

/** Finds the Node of this machine if it has joined the cluster under a name other than `job.node`. */
export function renamedNode(
  nodes: readonly NodeRecord[],
  job: Pick<BatchNode, 'node' | 'providerId'>,
  systemUuid: string | null,
): NodeRecord | null {
  const hasUuid = (node: NodeRecord) => systemUuid !== null && node.systemUuid === systemUuid
  return nodes.find((node) => node.name !== job.node && (isSameMachine(node, job) ?? hasUuid(node))) ?? null
}

/** Compares providerIDs in lower case, because Azure varies their letter case (B22). Null if one is missing. */
export function isSameMachine(node: NodeRecord, expected: Pick<BatchNode, 'providerId' | 'guest'>): boolean | null {
  const id = cloudIdOf(node)
  if (id === null || expected.providerId === null) return null
  // A Node that joins later can spell the providerID in another way than a driver.
  return id.toLowerCase() === expected.providerId.toLowerCase() || matchGuests([expected])(node).length > 0
}

/** Returns a warning if the disk grew but the root file system did not (CKS-26). The node still works. */
export function rootFsNotGrown(node: NodeRecord, { was, wants }: BatchNode, baseline: Baseline): string | null {
  const before = baseline.ephemeralStorageKiB
  const now = node.ephemeralStorageKiB
  const grew = wants.rootDiskGiB !== null && (was.rootDiskGiB ?? 0) < wants.rootDiskGiB
  if (!grew || before === null || now === null || now > before) return null
  const found = `the disk of ${node.name} grew to ${wants.rootDiskGiB} GiB, but its root file system did not`
  return `RootFsNotGrown: ${found}. Grow the file system on the node, for example with growpart`
}
