import type { Element } from '@xmldom/xmldom'
import { all, has } from '../xml.ts'
import { mebibytesAt, sizeOf } from './size.ts'

/** libvirt rewrites these parts at each start, or they do not reach the guest. */
const NOT_COMPARED = [
  'cpu',
  'memory',
  'currentMemory',
  'graphics',
  'seclabel',
  'metadata',
  'title',
  'description',
  'devices',
]
/** If only the running domain has such a device, the guest loses it. */
const COUNTED = ['disk', 'interface', 'hostdev', 'filesystem']

/** Names the parts of a running domain that its next start changes. */
export function pendingEdits(live: Element, definition: Element): string[] {
  const partsOf = (xml: Element): Element[] => [...all(xml, '*'), ...all(xml, 'devices/*')]
  const running = partsOf(live)
  const edited = partsOf(definition)
    .filter((part) => !NOT_COMPARED.includes(part.tagName) && !running.some((one) => contains(one, part)))
    // An empty drive loses its format at the start.
    .filter((part) => part.tagName !== 'disk' || has(part, 'source'))
    .map(({ tagName }) => tagName)
  const removed = COUNTED.filter(
    (name) => all(live, `devices/${name}`).length > all(definition, `devices/${name}`).length,
  )
  const isSame = (path: string): boolean => mebibytesAt(live, path) === mebibytesAt(definition, path)
  const memory = isSame('memory') && isSame('currentMemory') ? [] : ['memory']
  const cpus = sizeOf(live).cpu === sizeOf(definition).cpu ? [] : ['vcpu']
  return [...new Set([...memory, ...cpus, ...edited, ...removed])]
}

/** A running domain has more than its definition, such as aliases. Its interfaces show the type of their network. */
function contains(live: Element, defined: Element): boolean {
  const attributes = defined.tagName === 'interface' ? [] : [...defined.attributes]
  if (live.tagName !== defined.tagName || attributes.some(({ name, value }) => live.getAttribute(name) !== value))
    return false
  const parts = all(defined, '*')
  if (parts.length === 0) return !defined.textContent?.trim() || defined.textContent === live.textContent
  return parts.every((part) => all(live, '*').some((one) => contains(one, part)))
}
