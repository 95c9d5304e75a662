/** A restart of these services interrupts no pod, no traffic, no etcd member and no API server. */
const HARMLESS: ReadonlySet<string> = new Set(['kube-controller-manager', 'kube-scheduler', 'kubelet'])

/** True if noderoll must check pods, etcd and API servers right before it restarts this service (KTRW-08). */
export function mustCheckBefore(
  { name, needsDrain }: { readonly name: string; readonly needsDrain: boolean },
  isFirst: boolean,
): boolean {
  return isFirst || needsDrain || !HARMLESS.has(name)
}
