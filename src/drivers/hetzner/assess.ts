import type { Assessment, ProgramChange } from '../../ports/program.ts'
import { SET_TOKEN } from './hetzner-error.ts'
import { sizeOf } from './machine.ts'
import type { Project } from './project.ts'
import type { OfferedType, Server, TypeInLocation } from './replies.ts'

const NEW_PRICE =
  "a change of the type can end a server's old price, and a change back does not restore it. Compare your invoice with Hetzner's present prices first"
/** Source: `nodeGroupLabel` in the Hetzner provider of the cluster autoscaler. */
const NODE_GROUP = 'hcloud/node-group'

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
    warnings: [...warnings, ...ownerWarnings(server), ...(ofType.warnings ?? [])],
  }
}

export function whyNoRestart({ id, name, rescue_enabled }: Server): string | null {
  return rescue_enabled ? `${name} would boot the rescue system; run: hcloud server disable-rescue ${id}` : null
}

function ownerWarnings({ labels }: Server): string[] {
  const group = labels?.[NODE_GROUP]
  if (group === undefined) return []
  return [
    `the cluster autoscaler manages the servers with the label ${NODE_GROUP}=${group}. It can delete a drained node, and a new node lacks this change. Change that node group in the autoscaler, and list its nodes in skipNodes`,
  ]
}

function assessType(server: Server, offering: string, types: readonly OfferedType[]): Assessment {
  const whyNot = (type: OfferedType): string | null => whyUnfit(type, server) ?? whyUnavailable(type, server)
  const wanted = types.find(({ name }) => name === offering)
  const why = wanted ? whyNot(wanted) : `Hetzner offers no server type ${offering}`
  if (wanted && why === null)
    return {
      newSize: sizeOf(wanted),
      warnings: [...stockWarnings(wanted, server), ...undoWarnings(server, types), NEW_PRICE],
    }
  const others = types.filter((type) => type.name !== server.server_type.name && whyNot(type) === null)
  const fix =
    others.length > 0
      ? `choose one of ${others.map(({ name }) => name).join(', ')}`
      : 'no other type fits now, so try again later'
  return { refusals: [`${why}; ${fix}`] }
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
  return isRetired ? `Hetzner has retired ${type.name} in ${location}` : null
}

/** Hetzner gives no guarantee for `available`, so only the change itself shows a shortage. */
function whySoldOut(type: OfferedType, server: Server): string | null {
  const isSoldOut = offerFor(type, server)?.available === false
  return isSoldOut ? `${type.name} seems to be sold out in ${server.location.name}` : null
}

function stockWarnings(type: OfferedType, server: Server): string[] {
  const why = whySoldOut(type, server)
  if (why === null) return []
  return [
    `${why}, so the change can fail after the stop. A rollout then tries the next type in offering, or starts the server unchanged`,
  ]
}

function undoWarnings(server: Server, types: readonly OfferedType[]): string[] {
  const { name } = server.server_type
  const old = types.find((type) => type.name === name)
  const why = old ? whyUnavailable(old, server) : `Hetzner has retired ${name}`
  if (why) return [`${why}, so noderoll cannot undo this change. Try the new type on one node first (--node)`]
  const soldOut = old && whySoldOut(old, server)
  if (soldOut) return [`${soldOut}, so an undo can fail. Try the new type on one node first (--node)`]
  const lastDay = old && offerFor(old, server)?.deprecation?.unavailable_after.slice(0, 10)
  return lastDay ? [`Hetzner retires ${name} in ${server.location.name} on ${lastDay}; an undo can fail`] : []
}

function offerFor({ locations }: OfferedType, { location }: Server): TypeInLocation | undefined {
  return locations.find(({ name }) => name === location.name)
}
