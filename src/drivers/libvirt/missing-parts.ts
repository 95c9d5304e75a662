import type { Element } from '@xmldom/xmldom'
import type { Hypervisor } from './hypervisor.js'
import { all } from './xml.js'

/** A running domain keeps a deleted disk open, and outlives its network. After a stop, it would not start again. */
export async function missingParts(hypervisor: Hypervisor, definition: Element): Promise<string[]> {
  const missing: string[] = []
  for (const source of all(definition, 'devices/disk/source')) {
    if (source.getAttribute('startupPolicy') === 'optional') continue
    const [pool, volume, file, device] = ['pool', 'volume', 'file', 'dev'].map((name) => source.getAttribute(name))
    const path =
      pool && volume
        ? await hypervisor.virshIfPossible(['vol-path', '--pool', pool, '--vol', volume])
        : (file ?? device)
    if (path ? path.startsWith('/') && (await hypervisor.lacksFile(path)) : volume)
      missing.push(`the disk ${path ?? volume}`)
  }
  for (const source of all(definition, 'devices/interface/source')) {
    const network = source.getAttribute('network')
    if (
      network &&
      !/^Active: +yes$/m.test((await hypervisor.virshIfPossible(['net-info', '--network', network])) ?? '')
    )
      missing.push(`the network ${network}`)
  }
  return missing
}
