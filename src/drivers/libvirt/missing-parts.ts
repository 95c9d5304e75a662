import type { Element } from '@xmldom/xmldom'
import { all, textAt } from '../xml.ts'
import type { Domain } from './domains.ts'
import type { Hypervisor } from './hypervisor.ts'

const SOURCE = ['pool', 'volume', 'file', 'dev'] as const

/** What a start reads beside the disks, as element and attribute. libvirt itself creates logs and the NVRAM. */
const OTHER_FILES: readonly (readonly [string, string?])[] = [
  ['sysinfo/entry', 'file'],
  ['devices/filesystem/source', 'dir'],
  ['devices/*/rom', 'file'],
  ['os/loader'],
  ['os/kernel'],
  ['os/initrd'],
  ['os/dtb'],
  ['os/acpi/table'],
]

/** A running domain keeps a deleted file open, and outlives its network. After a stop, it would not start again. */
export async function missingParts({ hypervisor, xml }: Domain, definition: Element): Promise<string[]> {
  const missing: string[] = []
  for (const source of diskSources(xml, definition)) {
    const disk = await missingDisk(hypervisor, source)
    if (disk !== null) missing.push(`the disk ${disk}`)
  }
  for (const path of otherFiles(definition))
    if (path.startsWith('/') && (await hypervisor.lacksFile(path))) missing.push(`the file ${path}`)
  for (const source of all(definition, 'devices/interface/source')) {
    const network = source.getAttribute('network')
    if (
      network &&
      !/^Active: +yes$/m.test((await hypervisor.virshIfPossible(['net-info', '--network', network])) ?? '')
    )
      missing.push(`the network ${network}`)
  }
  return [...new Set(missing)]
}

/** Only the running domain shows the base images of a disk. The next start needs no disk that the definition lacks. */
function diskSources(live: Element, definition: Element): Element[] {
  const nameOf = (disk: Element): string => {
    const [pool, volume, file, device] = SOURCE.map((name) => textAt(disk, 'source', name))
    return volume ? `${pool}/${volume}` : (file ?? device ?? '')
  }
  const needed = all(definition, 'devices/disk').filter(
    (disk) => textAt(disk, 'source', 'startupPolicy') !== 'optional',
  )
  const running = all(live, 'devices/disk').filter((disk) => needed.map(nameOf).includes(nameOf(disk)))
  return [...needed, ...running.flatMap((disk) => all(disk, 'backingStore'))].flatMap((disk) => [
    ...disk.getElementsByTagName('source'),
  ])
}

async function missingDisk(hypervisor: Hypervisor, source: Element): Promise<string | null> {
  const [pool, volume = null, file, device] = SOURCE.map((name) => source.getAttribute(name))
  const path =
    pool && volume ? await hypervisor.virshIfPossible(['vol-path', '--pool', pool, '--vol', volume]) : (file ?? device)
  if (!path) return volume
  return path.startsWith('/') && (await hypervisor.lacksFile(path)) ? path : null
}

function otherFiles(definition: Element): string[] {
  const named = OTHER_FILES.flatMap(([path, attribute]) =>
    all(definition, path).flatMap((one) => (attribute ? one.getAttribute(attribute) : one.textContent) ?? []),
  )
  // Terraform's provider passes an Ignition file to QEMU itself.
  const passed = all(definition, 'qemu:commandline/qemu:arg').flatMap(
    (one) => /^name=opt\/[^,]+,file=([^,]+)$/.exec(one.getAttribute('value') ?? '')?.[1] ?? [],
  )
  return [...named, ...passed]
}
