import { chmod } from 'node:fs/promises'
import { join } from 'node:path'
import { folderWith } from '../ssh/folder-with.ts'
import { CLUSTER, type RolloutBed } from './rollout-bed.ts'

/** A driver for the simulated cloud, which has named sizes, providerIDs and operations. */
const driverWith = (url: string, fault: string): string => `#!${process.execPath}
import { json } from 'node:stream/consumers'
const url = '${url}'
const { id, change } = await json(process.stdin)
const verb = process.argv[2]
console.log(JSON.stringify({ version: 1, ...(await answer()) }))

async function answer() {
  ${fault}
  if (verb === 'describe') {
    const { machines } = await (await fetch(url + '/clusters/${CLUSTER}/machines')).json()
    return { machines: machines.filter((one) => !id || one.id === id).map((one) => ({ ...one, busy: one.operation })) }
  }
  const machine = url + '/machines/' + encodeURIComponent(id)
  if (verb === 'resize') await fetch(machine + '/offering', { method: 'PUT', body: JSON.stringify(change) })
  else await fetch(machine + '/' + verb, { method: 'POST' })
}
`

/** Writes a driver for the cluster of this test, and allows it for the next worker. `fault` runs before each verb. */
export async function installDriver(bed: RolloutBed, fault = ''): Promise<string> {
  const program = join(await folderWith({ 'driver.mjs': driverWith(bed.cluster.access.url, fault) }), 'driver.mjs')
  await chmod(program, 0o700)
  bed.access = { ...bed.access, programs: [program] }
  return program
}
