import { minorOf } from '../../model/version.ts'

/** The version of a service on one host, and the version that it will have after the rollout. */
export interface ServiceVersion {
  /** Name of the host or its Node. */
  readonly machine: string
  readonly service: string
  /** Null if noderoll could not read the version. */
  readonly now: string | null
  /** Null if the rollout does not change the version. */
  readonly wanted: string | null
}

export interface SkewProblem {
  readonly machine: string
  readonly why: string
}

/** How many minor versions each component may be older than the API servers. These components must not be newer. */
const OLDEST: Readonly<Record<string, number>> = {
  'kube-controller-manager': 1,
  'kube-scheduler': 1,
  kubelet: 3,
  'kube-proxy': 3,
}

/** Before version 1.25, the kubelet and kube-proxy may be only two minor versions older. */
const FIRST_WITH_THREE = 1025

/** Checks the version skew policies of Kubernetes and etcd for the whole rollout. Ignores unknown versions. */
export function skewProblems(services: readonly ServiceVersion[]): SkewProblem[] {
  const problems: SkewProblem[] = []
  const apiServers = services.filter(({ service }) => service === 'kube-apiserver')
  const after = apiServers.flatMap(({ now, wanted }) => minorOf(wanted ?? now) ?? [])
  const [oldest, newest] = [Math.min(...after), Math.max(...after)]
  const apiChanges = apiServers.some(({ now, wanted }) => wanted !== null && minorOf(wanted) !== minorOf(now))
  for (const { machine, service, now: text, wanted } of services) {
    const add = (why: string) => problems.push({ machine, why })
    const [now, next] = [minorOf(text), minorOf(wanted)]
    if (service === 'etcd' || service === 'kube-apiserver') {
      if (now === null || next === null) continue
      const change = `${service} ${shown(now)} → ${shown(next)}`
      if (next > now + 1) add(`${change} skips a minor version; upgrade to ${shown(now + 1)} first`)
      if (next < now) add(`${change} is a downgrade, which ${service} does not support`)
      continue
    }
    const mayLag = OLDEST[service]
    if (mayLag === undefined || after.length === 0) continue
    if (next !== null && next > oldest)
      add(
        `${service} ${shown(next)} would be newer than an API server (${shown(oldest)}); upgrade the API servers first`,
      )
    const least = newest - (mayLag === 3 && newest - 3 < FIRST_WITH_THREE ? 2 : mayLag)
    const unsupported = (minor: number): string =>
      `API server ${shown(newest)} does not support ${service} ${shown(minor)}`
    // noderoll updates the API servers first, so they must support the old version of this service.
    if (now !== null && now < least && apiChanges)
      add(`${unsupported(now)}; upgrade ${service} to ${shown(least)} first`)
    else if (next !== null && next < Math.min(least, now ?? least))
      add(`${unsupported(next)}; install ${shown(least)} or newer`)
  }
  return problems
}

function shown(minor: number): string {
  return `${Math.floor(minor / 1000)}.${minor % 1000}`
}
