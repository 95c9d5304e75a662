import type { EtcdView, Health } from '../model/etcd.ts'
import type { Machine } from '../model/machine.ts'

/** For this long, it is normal that a restarted host or server does not respond. Later, people see the error. */
const USUAL_RESTART_MS = 180_000

/** Returns what people see while a host does not respond after its reboot. Null for each other state or error. */
export function sayRebooting({ host, whyUnknown }: Machine, waitedMs: number): string | null {
  if (!host?.isUnreachable) return null
  return waitedMs < USUAL_RESTART_MS ? 'the host is rebooting' : `the host is not back from its reboot: ${whyUnknown}`
}

/** Returns what people see instead of the errors of a silent control plane. Null if they must see the errors. */
export function sayStarting(waitedMs: number): string | null {
  return waitedMs < USUAL_RESTART_MS ? 'its control plane is starting' : null
}

/** True if the etcd member or the API server of this node does not respond. */
export function hasSilentServer(name: string, etcd: EtcdView | null, apiServer: Health | null): boolean {
  if (apiServer?.kind === 'unknown' || etcd?.kind === 'unknown') return true
  return etcd?.kind === 'members' && etcd.members.some((one) => one.name === name && one.health === 'unknown')
}
