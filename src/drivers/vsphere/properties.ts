import type { Element } from '@xmldom/xmldom'
import { all, textAt } from '../xml.ts'
import { type Fault, field, isFault, localizedFault, type Reference, referenceIn } from './soap.ts'
import type { Api } from './vcenter.ts'

/** Parsing blocks the worker, so each page is small. */
const OBJECTS_PER_PAGE = 100

/** The paths to read, for each type of object. */
export type Wanted = Readonly<Record<string, readonly string[]>>

export interface Found extends Reference {
  readonly values: Readonly<Record<string, Element | undefined>>
  /** Why vSphere could not read a property. An unset property has neither a value nor a fault. */
  readonly fault: Fault | undefined
}

/** Selects the objects that a property refers to, and from there those of `further`. */
export function traversal(type: string, path: string, further = ''): string {
  const fields = field('type', type) + field('path', path) + field('skip', false)
  return `<selectSet xsi:type="TraversalSpec">${fields}${further}</selectSet>`
}

export async function* readObjects(api: Api, from: Reference, wanted: Wanted, traversals = ''): AsyncGenerator<Found> {
  const collector = api.service('propertyCollector')
  const properties = Object.entries(wanted).map(
    ([type, paths]) => `<propSet>${field('type', type)}${field('pathSet', ...paths)}</propSet>`,
  )
  const objects = `<objectSet>${field('obj', from)}${field('skip', !(from.type in wanted))}${traversals}</objectSet>`
  const query = `<specSet>${properties.join('')}${objects}</specSet><options>${field('maxObjects', OBJECTS_PER_PAGE)}</options>`
  let pages = await api.call('RetrievePropertiesEx', collector, query)
  for (;;) {
    yield* all(pages[0], 'objects').map(toFound)
    const token = textAt(pages[0], 'token')
    if (!token) return
    pages = await api.call('ContinueRetrievePropertiesEx', collector, field('token', token))
  }
}

/** Returns null if the object does not exist, or if the user may not see it. */
export async function readIfVisible(api: Api, object: Reference, paths: string[]): Promise<Found['values'] | null> {
  try {
    for await (const { values, fault } of readObjects(api, object, { [object.type]: paths })) {
      if (fault) throw fault
      return values
    }
  } catch (error) {
    if (!isFault(error, 'ManagedObjectNotFound') && !isFault(error, 'NoPermission')) throw error
  }
  return null
}

function toFound(object: Element): Found {
  const reference = referenceIn(all(object, 'obj')[0])
  const [missing] = all(object, 'missingSet/fault')
  const fault = missing && localizedFault(`reading ${reference.id}`, missing)
  // After the end of a session, a read still succeeds, but each of its properties has this fault.
  if (isFault(fault, 'NotAuthenticated')) throw fault
  const values = Object.fromEntries(all(object, 'propSet').map((one) => [textAt(one, 'name'), all(one, 'val')[0]]))
  return { ...reference, values, fault }
}
