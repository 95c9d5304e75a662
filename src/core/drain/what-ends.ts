// What ends with a pod. The plan, `check`, each drain, the way back, a notice and a node's protection all ask here.

import type { PodRecord } from '../model/pods.ts'
import {
  isOfPlatform,
  KNOWN_SCRATCH,
  mayBeOnTempDisk,
  mayHoldDataOfPod,
  mayHoldDataOnNode,
  namesData,
  SCRATCH_MARK,
} from '../model/scratch.ts'
import { sayNames } from '../text/lists.ts'
import { matchesPattern } from '../text/pattern.ts'
import { belongsToNode } from '../workloads/room.ts'
import { isFinished } from '../workloads/workload.ts'
import { isDetached } from './detached.ts'
import { doNotDisruptKey } from './do-not-disrupt.ts'
import { nameToAccept } from './loss-names.ts'

export interface PodData {
  /** `scratch`: an emptyDir that probably holds no data. */
  readonly kind: 'data' | 'scratch'
  readonly place: 'emptyDir' | 'ephemeral volume' | 'hostPath'
  readonly path: string
}

/**
 * - `run`: its work would not begin again.
 * - `pod`: no controller would create it again.
 * - `secondWriter`: its successor would start while it still writes.
 */
export type PodHarm = PodData | { readonly kind: 'run' | 'pod' | 'secondWriter' }

/** What happens to a pod and its node. */
export interface Ending {
  readonly isEvicted: boolean
  /** True if its next pod can start on another node. */
  readonly moves?: boolean
  /** True if it writes to a volume, and noderoll cannot stop it first. */
  readonly overlaps?: boolean
  readonly erasesDisk?: boolean | undefined
  readonly erasesTempDisk?: boolean | undefined
}

export const EVICTED: Ending = { isEvicted: true }
export const MOVED: Ending = { isEvicted: true, moves: true }

export function whatEnds(pod: PodRecord, how: Ending): PodHarm[] {
  if (pod.terminating || isFinished(pod)) return []
  const isLastRun = pod.runsToEnd && (pod.isLastRun || (pod.hasStarted && doNotDisruptKey(pod) !== null))
  const harms: PodHarm[] = filesOf(pod, how)
  if (how.isEvicted && isLastRun) harms.push({ kind: 'run' })
  if (how.isEvicted && pod.controller === null && !isDetached(pod)) harms.push({ kind: 'pod' })
  if (how.overlaps) harms.push({ kind: 'secondWriter' })
  return harms
}

export function dataIn(harms: readonly PodHarm[]): PodData[] {
  return harms.filter((one): one is PodData => one.kind === 'data')
}

function filesOf(pod: PodRecord, { isEvicted, moves, erasesDisk, erasesTempDisk }: Ending): PodData[] {
  const hostPaths = hostPathsOf(pod).filter((path) => !(belongsToNode(pod) && isOfPlatform(pod.namespace, path)))
  if (!(pod.emptyDir || pod.ephemeralPaths || hostPaths.length > 0)) return []
  const { emptyDirPaths = [], memoryPaths = [], ephemeralPaths = [] } = pod
  const ends = !belongsToNode(pod) && pod.hasStarted && (isEvicted || erasesDisk)
  const isGone = (path: string): boolean => Boolean(moves || erasesDisk || (erasesTempDisk && mayBeOnTempDisk(path)))
  // A job begins again, so its files are only a place to work.
  const at = (place: PodData['place'], paths: readonly string[]): PodData[] =>
    paths.flatMap((path) =>
      (pod.runsToEnd && !pod.isServer) || isScratch(pod, place, path) ? [] : { kind: 'data', place, path },
    )
  const data = [
    ...at('emptyDir', ends ? [...emptyDirPaths, ...memoryPaths.filter(namesData)].filter(mayHoldDataOfPod) : []),
    ...at('ephemeral volume', ends && isEvicted ? ephemeralPaths.filter(mayHoldDataOfPod) : []),
    ...at('hostPath', hostPaths.filter(isGone)),
  ]
  const emptyDirs = pod.emptyDirPaths || pod.memoryPaths ? [...emptyDirPaths, ...memoryPaths] : ['a folder']
  const others = isEvicted && pod.emptyDir ? emptyDirs.filter((path) => !data.some((one) => one.path === path)) : []
  return [...data, ...others.map((path): PodData => ({ kind: 'scratch', place: 'emptyDir', path }))]
}

function isScratch(pod: PodRecord, place: PodData['place'], path: string): boolean {
  const isKnown = (pattern: string): boolean => matchesPattern(pattern, `${nameToAccept(pod)}:${path}`)
  if (markedFolders(pod).some((folder) => isFolder(folder, path))) return true
  return (
    place !== 'hostPath' &&
    (pod.scratchPaths?.includes(path) === true || (!pod.usesAcme && KNOWN_SCRATCH.some(isKnown)))
  )
}

export function markedFolders({ annotations }: PodRecord): string[] {
  return [...new Set(annotations[SCRATCH_MARK]?.split(',').flatMap((folder) => folder.trim() || []))]
}

/** A folder does not stand for the volumes that are mounted below it, and a star for no slash. */
export function isFolder(pattern: string, path: string): boolean {
  const [wanted, names] = [pattern.replace(/(?<=.)\/$/, '').split('/'), path.split('/')]
  return wanted.length === names.length && names.every((name, at) => matchesPattern(wanted[at] ?? '', name))
}

export function sayData(data: readonly PodData[]): string {
  return sayNames([...new Set(data.map(({ place, path }) => `${path} (${place})`))], 2)
}

/** Includes those of PersistentVolumes, unless a node affinity keeps the pod with its files. */
export function hostPathsOf({ hostPaths = [], volumes, claimsWithoutData }: PodRecord): readonly string[] {
  const loose = volumes?.filter(
    ({ isNodePath, nodeTerms, claim }) =>
      isNodePath && nodeTerms.length === 0 && !claimsWithoutData?.includes(claim?.name ?? ''),
  )
  const paths = loose?.flatMap(({ path }) => (path && mayHoldDataOnNode(path) ? path : []))
  return paths === undefined ? hostPaths : [...hostPaths, ...paths]
}
