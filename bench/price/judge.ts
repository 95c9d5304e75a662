// Compares what noderoll protects in an installation with the labels of its workloads.

import { SAME_SIZE } from '../../src/core/forecast/impact-facts.ts'
import type { PodRecord } from '../../src/core/model/pods.ts'
import type { Installation, Workload } from './installations.ts'
import { HOSTNAME, NODE, podOf } from './pod-of.ts'
import * as today from './rules.ts'

export type Rules = typeof today

/** Each list has one entry for each workload. */
export interface Price {
  /** True if the plan refuses to drain the nodes, because of data. */
  readonly isRefused: boolean
  /** True if such a drain would lose real data. */
  readonly hasData: boolean
  readonly refusedWithoutData: readonly string[]
  /** Refused with good reason, but also for folders without data. */
  readonly needlessFolders: readonly string[]
  readonly unprotected: readonly string[]
  /** A move gives no all-clear because of these workloads, although they have no data on the node. */
  readonly doubtedWithoutData: readonly string[]
  /** True if a move gives its all-clear, although the old node has real data. */
  readonly isWronglyCleared: boolean
  /** Runs that noderoll takes for servers, and the reverse. */
  readonly mistakenKinds: readonly string[]
  readonly barePods: readonly string[]
}

interface Judged {
  readonly id: string
  readonly workload: Workload
  readonly pod: PodRecord
  /** The folders for which the plan refuses. */
  readonly named: readonly string[]
  /** The folders with real data that the drain would lose. */
  readonly lost: readonly string[]
  readonly hasDataOnNode: boolean
  readonly isDoubted: boolean
}

export function priceOf({ workloads }: Installation, rules: Rules = today): Price {
  const all = Object.entries(workloads).map(([id, workload]) => judge(id, workload, rules))
  const ids = (is: (one: Judged) => boolean): string[] => all.filter(is).map(({ id }) => id)
  const withFolders = (foldersOf: (one: Judged) => readonly string[]): string[] =>
    all.flatMap((one) => (foldersOf(one).length > 0 ? `${one.id}:${foldersOf(one).join()}` : []))
  return {
    isRefused: all.some(({ named }) => named.length > 0),
    hasData: all.some(({ lost }) => lost.length > 0),
    refusedWithoutData: withFolders(({ named, lost }) => (lost.length === 0 ? named : [])),
    needlessFolders: withFolders(({ named, lost }) => (lost.length > 0 ? without(named, lost) : [])),
    unprotected: withFolders(({ named, lost }) => without(lost, named)),
    doubtedWithoutData: ids(({ isDoubted, hasDataOnNode }) => isDoubted && !hasDataOnNode),
    isWronglyCleared: all.some((one) => one.hasDataOnNode) && !all.some((one) => one.hasDataOnNode && one.isDoubted),
    mistakenKinds: ids(
      ({ pod, workload }) => (pod.runsToEnd === true && !pod.isServer) !== (workload.withoutRestarts === 'run'),
    ),
    barePods: ids(({ workload }) => workload.owner === 'none' && !workload.withoutRestarts),
  }
}

function judge(id: string, workload: Workload, rules: Rules): Judged {
  const pod = rules.podRecord(rules.readPod(podOf(id, workload)), Date.now())
  const nodes = [NODE, 'w-2', 'w-3'].map((name) => rules.readNode(nodeOf(name)))
  const atRisk = rules.dataAtRisk({
    pods: [pod],
    nodes,
    drains: new Map(nodes.map(({ name }) => [name, SAME_SIZE])),
    policy: rules.toDrainPolicy(rules.drain.parse({})),
    daemonSets: new Set(workload.owner === 'DaemonSet' ? [id] : []),
    silentSeconds: 0,
  })
  const hostPaths = Object.values(workload.volumes).map(({ is }) => is)
  const inPod = without(workload.data, hostPaths)
  const staysOnNode = workload.pinnedBy !== undefined || ['DaemonSet', 'Node'].includes(workload.owner)
  return {
    id,
    workload,
    pod,
    named: [...new Set([...atRisk.values()].flat().map(({ path }) => path))],
    lost: staysOnNode ? inPod : workload.data,
    hasDataOnNode: inPod.length < workload.data.length,
    isDoubted: rules.withHostFiles([pod]).length > 0,
  }
}

function nodeOf(name: string): object {
  const room = { cpu: '16', memory: '64Gi', pods: '110' }
  return {
    metadata: { name, uid: name, resourceVersion: '1', labels: { [HOSTNAME]: name } },
    status: { capacity: room, allocatable: room, conditions: [{ type: 'Ready', status: 'True' }] },
  }
}

function without(paths: readonly string[], others: readonly string[]): string[] {
  const plain = (path: string): string => path.replace(/(.)\/$/, '$1')
  return paths.filter((path) => !others.map(plain).includes(plain(path)))
}
