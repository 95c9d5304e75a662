import { isDeepStrictEqual } from 'node:util'
import { mayChangeMinor, whyOtherVersion } from '../../core/model/version.ts'
import type { HostService } from '../../ports/services.ts'
import { type HostState, isProgramOf, whyBehind } from './host-state.ts'
import type { WantedFile, WantedService } from './wanted-service.ts'

/** A service on a host, compared with the release. */
export interface FoundService extends HostService {
  readonly wanted: WantedService
  /** The manifest on the host. Null if it is missing, or has other files than `wanted`. */
  readonly prepared: WantedService | null
  /** The new files that are not on the host yet. */
  readonly missing: readonly WantedFile[]
  readonly unitExists: boolean
  readonly hasNewProgram: boolean
}

/** `sums` are the checksums of the installed files. `version` is the version of the running program. */
export function foundService(
  wanted: WantedService,
  state: HostState,
  sums: ReadonlyMap<string, string>,
  version: string | null,
): FoundService {
  const { name, files, drain, health } = wanted
  const unit = state.units.get(name)
  const isRunning = unit?.isRunning === true
  const onHost = state.prepared.find((one) => one.name === name && !state.removed.has(name))
  const prepared = onHost?.role === wanted.role && isDeepStrictEqual(onHost.files, files) ? onHost : null
  const changed = files.filter((file) => sums.get(file.path) !== file.sha256)
  const hasNewProgram = unit?.programReplaced === true || changed.some((file) => isProgramOf(name, file))
  const behind = whyBehind(prepared ?? wanted, state, sums)
  // A stopped kubelet cannot end its pods, so a drain would never finish.
  const mayDrain = name === 'kubelet' && isRunning && wanted.neverDrains !== true
  return {
    name,
    wanted,
    prepared,
    health,
    isRunning,
    hasNewProgram,
    needsDrain: drain,
    restartsPods: mayDrain && mayChangeMinor(version, wanted.version, hasNewProgram),
    lastStart: state.lastStarts.get(name) ?? '',
    lastJob: state.jobs.get(name) ?? null,
    behind: behind.length > 0 ? behind : whyOtherVersion(version, wanted.version),
    isOnTrial: state.onTrial.has(name),
    isUnconfirmed: state.onTrial.has(name) || state.unconfirmed.has(name),
    missing: changed.filter((file) => !state.stored.has(file.sha256)),
    unitExists: unit?.exists === true,
  }
}
