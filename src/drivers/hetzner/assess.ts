import type { Assessment, ProgramChange } from '../../ports/program.js'
import { SET_TOKEN } from './hetzner-error.js'
import { sizeOf } from './machine.js'
import type { Project } from './project.js'
import type { OfferedType, Server, TypeInLocation } from './replies.js'

export async function assess(
  project: Project,
  server: Server,
  { offering }: ProgramChange,
  signal: AbortSignal,
): Promise<Assessment> {
  const { id, name, iso } = server
  const ofType = offering ? assessType(server, offering, await project.types(signal)) : {}
  const refusals = [
    (await project.isReadOnly(server, signal)) ? `the token may only read; ${SET_TOKEN}` : null,
    whyNoRestart(server),
  ].filter((why) => why !== null)
  const warnings = iso
    ? [`${name} will try to boot from its ISO image. To prevent that, run: hcloud server detach-iso ${id}`]
    : []
  return {
    newSize: ofType.newSize,
    refusals: [...refusals, ...(ofType.refusals ?? [])],
    warnings: [...warnings, ...(ofType.warnings ?? [])],
  }
}

export function whyNoRestart({ id, name, rescue_enabled }: Server): string | null {
  return rescue_enabled ? `${name} would boot the rescue system; run: hcloud server disable-rescue ${id}` : null
}

function assessType(server: Server, offering: string, types: readonly OfferedType[]): Assessment {
  const whyNot = (type: OfferedType): string | null => whyUnfit(type, server) ?? whyUnavailable(type, server)
  const wanted = types.find(({ name }) => name === offering)
  const why = wanted ? whyNot(wanted) : `Hetzner offers no server type ${offering}`
  if (wanted && why === null) return { newSize: sizeOf(wanted), warnings: undoWarnings(server, types) }
  const others = types.filter((type) => type.name !== server.server_type.name && whyNot(type) === null)
  const fix =
    others.length > 0
      ? `choose one of ${others.map(({ name }) => name).join(', ')}`
      : 'no other type fits now, so try again later'
  const mayReturn = wanted && others.length > 0 && offerFor(wanted, server)?.available === false
  return { refusals: [`${why}; ${fix}${mayReturn ? ', or try again later' : ''}`] }
}

function whyUnfit({ name, architecture, storage_type, disk }: OfferedType, server: Server): string | null {
  const { server_type: old, primary_disk_size: diskGB } = server
  if (architecture !== old.architecture)
    return `${name} has the architecture ${architecture}, but ${old.name} has ${old.architecture}`
  if (storage_type !== old.storage_type)
    return `${name} has ${storage_type} storage, but ${old.name} has ${old.storage_type} storage`
  return disk < diskGB
    ? `${name} allows a disk of ${disk} GB, and the server's disk of ${diskGB} GB cannot shrink`
    : null
}

function whyUnavailable(type: OfferedType, server: Server): string | null {
  const offer = offerFor(type, server)
  const location = server.location.name
  if (!offer) return `Hetzner does not offer ${type.name} in ${location}`
  const isRetired = offer.deprecation && Date.parse(offer.deprecation.unavailable_after) <= Date.now()
  if (isRetired) return `Hetzner has retired ${type.name} in ${location}`
  return offer.available === false ? `${type.name} is currently unavailable in ${location}` : null
}

function undoWarnings(server: Server, types: readonly OfferedType[]): string[] {
  const { name } = server.server_type
  const old = types.find((type) => type.name === name)
  const why = old ? whyUnavailable(old, server) : `Hetzner has retired ${name}`
  if (why) return [`${why}, so noderoll cannot undo this change. Try the new type on one node first (--node)`]
  const lastDay = old && offerFor(old, server)?.deprecation?.unavailable_after.slice(0, 10)
  return lastDay ? [`Hetzner retires ${name} in ${server.location.name} on ${lastDay}; an undo can fail`] : []
}

function offerFor({ locations }: OfferedType, { location }: Server): TypeInLocation | undefined {
  return locations.find(({ name }) => name === location.name)
}
