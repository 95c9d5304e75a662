import type { HostOffer } from '../model/offer.ts'
import { asOperand } from '../text/shell-word.ts'

/**
 * - `restarted`: it runs, but has crashed a moment ago. A crash loop mostly looks like this.
 * - `notStarted`: it has not run since the boot, and nothing starts it on demand.
 * - `finished`: it is enabled, and stays active without a process.
 * - `idle`: it has ended normally, waits for a request, or is removed.
 */
export type ServiceState =
  'running' | 'restarted' | 'starting' | 'failed' | 'skipped' | 'notStarted' | 'finished' | 'idle'

/** What runs on a host at one moment, apart from its pods. */
export interface HostState {
  readonly bootId: string
  readonly services: ReadonlyMap<string, ServiceState>
  /** The mount points. True for a disk or a configured mount, which must return after a boot. */
  readonly mounts: ReadonlyMap<string, boolean>
  /** What the host has now, but its next boot will not bring back. */
  readonly notInBoot: readonly Pick<HostLoss, 'kind' | 'name'>[]
}

export interface HostLoss {
  readonly kind: 'service' | 'mount'
  readonly name: string
  readonly why: string
}

const FAULTS: Partial<Record<ServiceState, string>> = {
  restarted: 'has crashed, and has not yet stayed up',
  starting: 'is still starting',
  failed: 'has failed',
  skipped: 'systemd has skipped it, for example because its configuration is missing',
  notStarted: 'has not started since the boot, for example because it is disabled or a dependency has failed',
}

export function offerOfHost({ bootId, services, mounts }: HostState): HostOffer {
  const all = (wanted: ServiceState): string[] =>
    [...services].flatMap(([name, state]) => (state === wanted ? name : []))
  return {
    bootId,
    services: all('running'),
    oneshots: all('finished'),
    mounts: [...mounts].flatMap(([path, mustReturn]) => (mustReturn ? path : [])),
  }
}

export function servicesOf({ services, oneshots = [] }: HostOffer): string[] {
  return [...services, ...oneshots]
}

export function lossesOfHost(before: HostOffer, now: HostState): HostLoss[] {
  const services = servicesOf(before).flatMap((name): HostLoss[] => {
    const state = now.services.get(name) ?? 'idle'
    // systemd forgets that a disabled service has run.
    const hasEnded = state === 'notStarted' && now.bootId === before.bootId
    // Many oneshot services have work only in some boots.
    const hadNoWork = before.oneshots?.includes(name) && state === 'skipped'
    if (FAULTS[state] === undefined || hasEnded || hadNoWork) return []
    const why = `${name} ran before the change, but ${FAULTS[state]}; on the host, run: systemctl status ${asOperand(name)}`
    return [{ kind: 'service', name, why }]
  })
  const advice = 'check its disk and /etc/fstab. On the host, run: journalctl -b'
  const mounts = before.mounts
    .filter((path) => !now.mounts.has(path))
    .map((name): HostLoss => ({ kind: 'mount', name, why: `${name} is no longer mounted; ${advice}` }))
  // A missing disk is often why a service fails.
  return [...mounts, ...services]
}

export function hostOfferWith(offer: HostOffer, stays: (name: string, index: number) => boolean): HostOffer {
  const oneshots = offer.oneshots && { oneshots: offer.oneshots.filter(stays) }
  return { ...offer, ...oneshots, services: offer.services.filter(stays), mounts: offer.mounts.filter(stays) }
}
