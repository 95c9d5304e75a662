import { readFileSync } from 'node:fs'

/** A kubelet on this computer reports the same id. Null in a pod, which a drain moves away, and outside Linux. */
export function ownBootId(): string | null {
  if (process.env.KUBERNETES_SERVICE_HOST) return null
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    return null
  }
}
