import { byCause } from '../findings/by-cause.ts'
import { type Finding, warning } from '../findings/finding.ts'
import { asOperand } from '../text/shell-word.ts'
import type { HostState } from './host-offer.ts'

/** Names what would stop the rollout after a reboot. It only warns, because a script can start or mount these. */
export function bootLossWarnings(states: ReadonlyMap<string, HostState>, mayLose: readonly string[] = []): Finding[] {
  const found = [...states].flatMap(([host, { notInBoot }]) =>
    notInBoot
      .filter(({ name }) => !mayLose.includes(name))
      .map(({ kind, name }) => ({ kind, name: host, reason: name, remedy: null })),
  )
  return byCause(found).map(({ kind, reason: name, names: hosts }) => {
    const [fault, repair] =
      kind === 'service'
        ? [`runs on ${hosts}, but is disabled`, `run systemctl enable ${asOperand(name)} there`]
        : [
            `is mounted on ${hosts}, but no boot mounts it`,
            'unless a program mounts it, add it to /etc/fstab, without noauto',
          ]
    const reason = `${name} ${fault}, so the rollout would stop after a reboot`
    return warning(
      'lostInReboot',
      name,
      reason,
      `${repair}, or add it to verify.mayLose (risk: each host can lose it, unnoticed)`,
    )
  })
}
