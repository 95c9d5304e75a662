import type { Element } from '@xmldom/xmldom'
import type { DescribedMachine } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import { parseAll, textAt } from '../xml.ts'
import type { Hypervisor } from './hypervisor.ts'

type State = Pick<DescribedMachine, 'power' | 'whyUnknown'>

/** By libvirt's virDomainState. */
const STATES: Readonly<Record<string, State>> = {
  1: { power: 'running' },
  2: { power: 'running' },
  3: { power: 'unknown', whyUnknown: 'the domain is paused; continue it with virsh resume' },
  4: { power: 'stopping' },
  5: { power: 'stopped' },
  6: { power: 'unknown', whyUnknown: 'the domain has crashed; end it with virsh destroy' },
  7: { power: 'unknown', whyUnknown: 'the domain is suspended; wake it with virsh dompmwakeup' },
}
const PAUSED_FOR_START = '3 11'

export interface Domain {
  readonly hypervisor: Hypervisor
  readonly uuid: string
  readonly name: string
  readonly state: State
  /** What runs now, or the definition of a stopped domain. */
  readonly xml: Element
  readonly stats: Readonly<Record<string, string>>
}

/** Reads all domains, or the one with this UUID. Fails if a hypervisor is silent, because the domain may run there. */
export async function readDomains(hypervisors: readonly Hypervisor[], only: string | undefined): Promise<Domain[]> {
  const byUuid = new Map<string, Domain>()
  for (const domain of (await Promise.all(hypervisors.map((one) => domainsOn(one, only)))).flat()) {
    const twin = byUuid.get(domain.uuid)
    const whyUnknown = `the domain exists on ${twin?.hypervisor.uri} and on ${domain.hypervisor.uri}; remove the unused copy with virsh undefine. If both are one host, list it once`
    byUuid.set(domain.uuid, twin === undefined ? domain : { ...twin, state: { power: 'unknown', whyUnknown } })
  }
  return [...byUuid.values()]
}

/** Needs three calls for any number of domains. */
async function domainsOn(hypervisor: Hypervisor, only: string | undefined): Promise<Domain[]> {
  const listed = (await hypervisor.virsh(['list', '--all', '--uuid'])).match(/[\da-f-]{36}/g) ?? []
  const uuids = listed.filter((uuid) => only === undefined || uuid === only)
  if (uuids.length === 0) return []
  return readListed(hypervisor, uuids).catch((error: unknown) => {
    // A domain can stop or leave during the read, so the next read can succeed.
    throw error instanceof DriverError ? new DriverError('unreachable', error.message) : error
  })
}

async function readListed(hypervisor: Hypervisor, uuids: readonly string[]): Promise<Domain[]> {
  const records = (await hypervisor.virsh(['domstats', '--state', '--block', '--nowait', ...uuids])).split(/^Domain: /m)
  return parseAll(await hypervisor.virsh([uuids.map((uuid) => `dumpxml ${uuid}`).join(';')])).map((xml) => {
    const name = textAt(xml, 'name') ?? ''
    const record = records.find((one) => one.startsWith(`'${name}'\n`)) ?? ''
    const stats = Object.fromEntries([...record.matchAll(/^ +([\w.]+)=(.*)/gm)].map(([, key, value]) => [key, value]))
    return { hypervisor, uuid: textAt(xml, 'uuid') ?? '', name, state: stateIn(stats), xml, stats }
  })
}

function stateIn({ 'state.state': state = '', 'state.reason': reason }: Domain['stats']): State {
  if (`${state} ${reason}` === PAUSED_FOR_START) return { power: 'starting' }
  return STATES[state] ?? { power: 'unknown', whyUnknown: 'libvirt reports no state' }
}

/** Reads what the next start uses. Without `--security-info`, a new definition would lose the console's password. */
export async function readDefinition({ hypervisor, uuid, name }: Domain): Promise<Element> {
  const [xml] = parseAll(await hypervisor.virsh(['dumpxml', '--inactive', '--security-info', uuid]))
  if (xml === undefined) throw new DriverError('unreachable', `${hypervisor.uri} returned no definition of ${name}`)
  return xml
}
