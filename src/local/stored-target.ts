// How the last rollout of this computer has reached a cluster.

import { join } from 'node:path'
import { z } from 'zod'
import type { TargetRequest } from '../client/check-request.ts'
import { readState, writeState } from './state-folder.ts'

export function storedTarget(folder: string, cluster: string): TargetRequest | null {
  return readState(fileOf(folder, cluster), z.custom<TargetRequest>())
}

export function storeTarget(folder: string, target: TargetRequest): void {
  writeState(fileOf(folder, target.cluster), target)
}

function fileOf(folder: string, cluster: string): string {
  return join(folder, 'targets', `${encodeURIComponent(cluster)}.json`)
}
