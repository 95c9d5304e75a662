import type { Difference } from '../../core/model/difference.ts'
import type { HostFacts, Machine, MachineType } from '../../core/model/machine.ts'
import { HOST_OFFERING } from '../../core/model/machine.ts'
import type { FoundHost } from './hosts.ts'
import type { SshOptions } from './options.ts'
import { ROLE_NAMES } from './role-groups.ts'
import { NODE_SERVICES } from './standard-services.ts'
import { sha256, type WantedService } from './wanted-service.ts'

/** Returns one role of a host as a machine. */
export function machineOf(found: FoundHost, role: MachineType, options: SshOptions): Machine {
  const { host, services, error } = found
  const { name } = host
  const machine = {
    id: `${role}/${name}`,
    name,
    providerId: null,
    operation: null,
    offering: HOST_OFFERING,
    rootDiskGiB: null,
    rootDiskFixed: null,
    affinityGroups: [],
    cpu: null,
    memoryMiB: null,
    host: hostFacts(found, role, options),
  } as const
  if (error !== undefined) return { ...machine, power: 'unknown', whyUnknown: error.message }
  const own = services.filter(({ wanted }) => wanted.role === role)
  const onTrial = own.filter(({ isOnTrial }) => isOnTrial)
  const stopped = own.filter(({ unitExists, isRunning }) => unitExists && !isRunning)
  const unfinished = [
    ...onTrial.map((service) => `the update of ${service.name} is not verified`),
    ...stopped.map((service) => `${service.name} is not running`),
  ]
  return {
    ...machine,
    power: 'running',
    operation: unfinished.length === 0 ? null : `unfinished update (${unfinished.join(', ')})`,
  }
}

function hostFacts(found: FoundHost, role: MachineType, options: SshOptions): HostFacts {
  const { host, services, unlisted, versions, error, wanted = services.map((one) => one.wanted) } = found
  const listed = wanted.filter((one) => one.role === role)
  const others = [...versions].filter(([name]) => !wanted.some((one) => one.name === name))
  const own = services.filter((one) => one.wanted.role === role)
  const outdated = own.filter(({ behind }) => behind.length > 0)
  const onTrial = own.filter(({ isOnTrial }) => isOnTrial)
  const unread: Difference = { kind: 'service', name: 'all services', why: 'noderoll could not read the host' }
  return {
    address: host.address,
    role,
    serial: options[`serial_${ROLE_NAMES[role]}`] ?? options.serial_all,
    behind: [
      ...(error === undefined ? [] : [unread]),
      ...outdated.map(({ name, behind }): Difference => ({ kind: 'service', name, why: behind.join(', ') })),
      ...onTrial.map(({ name }): Difference => ({ kind: 'service', name, why: 'its update is not verified' })),
    ],
    ...(listed.length > 0 && { release: hashOfRelease(listed) }),
    needsDrain: error !== undefined || outdated.some((one) => one.needsDrain || one.restartsPods),
    ...found.identity,
    ...(listed.some(({ name, drain }) => drain || NODE_SERVICES.includes(name)) && { updatesNode: true }),
    isUnconfirmed: [...services, ...unlisted].some((one) => one.wanted.role === role && one.isUnconfirmed),
    versions: [
      ...listed.map(({ name, version }) => ({ service: name, now: versions.get(name) ?? null, wanted: version })),
      ...others.map(([service, now]) => ({ service, now, wanted: null })),
    ],
    // A host can refuse a key while it starts, so that is no lasting mistake.
    ...(error?.kind === 'refused' && !error.notAllowed ? { refusal: error.message } : {}),
    ...(error?.kind === 'unreachable' && { isUnreachable: true }),
  }
}

/** Leaves out the health checks, because another check makes no other release. */
function hashOfRelease(services: readonly WantedService[]): string {
  return sha256(JSON.stringify(services.map(({ name, files }) => [name, files]))).slice(0, 12)
}
