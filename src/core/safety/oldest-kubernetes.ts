import { type Finding, refusal } from '../findings/finding.ts'

const OLDEST_MINOR = 20

/** Refuses an API server that is too old. `version` is a text such as `v1.31.2+k3s1`, or null if it is hidden. */
export function versionRefusals(version: string | null): Finding[] {
  const [, minor] = /^v?1\.(\d+)/.exec(version ?? '') ?? []
  if (minor === undefined || Number(minor) >= OLDEST_MINOR) return []
  return [
    refusal(
      'kubernetesTooOld',
      'cluster',
      `the cluster runs Kubernetes 1.${minor}, but noderoll needs 1.${OLDEST_MINOR} or newer`,
      'upgrade the cluster with another tool first',
    ),
  ]
}
