import { compiled } from '../run/compiled.ts'
import type { TestHypervisor } from './hypervisor.ts'

/** Returns the driver for libvirt as an ordinary program, which needs no compiler at each start. */
export async function compiledDriver(hypervisor: TestHypervisor): Promise<string> {
  const main = await compiled('src/drivers/libvirt/main.ts')
  return hypervisor.file('driver', `#!/bin/sh\nexec '${process.execPath}' '${main}' "$@"\n`)
}
