import type { ProgramChange } from '../../ports/program.ts'
import type { Api } from './api.ts'
import { rootDiskOf } from './config.ts'
import { rightsByPath } from './schema.ts'
import type { Vm } from './vms.ts'

interface Verdict {
  /** Completes the sentence "VM 101 …". */
  readonly refusal?: string
  readonly warning?: string
}

/** Proxmox checks each field of a request, also one that keeps its value. */
export function checkRights(api: Api, { vmid, config }: Vm, { cpu, rootDiskGiB }: ProgramChange): Promise<Verdict[]> {
  const onVm = [
    'VM.PowerMgmt',
    ...(cpu ? ['VM.Config.CPU', 'VM.Config.Memory'] : []),
    ...(rootDiskGiB ? ['VM.Config.Disk'] : []),
  ]
  const storage = rootDiskGiB && rootDiskOf(config)?.storage
  return Promise.all([
    checkRightsOn(api, `/vms/${vmid}`, onVm, 'NoderollResize'),
    storage ? checkRightsOn(api, `/storage/${storage}`, ['Datastore.AllocateSpace'], 'PVEDatastoreUser') : {},
  ])
}

async function checkRightsOn(api: Api, path: string, needed: readonly string[], role: string): Promise<Verdict> {
  const held = (await api.get('/access/permissions', rightsByPath, { path }).catch(() => null))?.[path]
  if (!held) return { warning: `could not read the token's rights on ${path}; check that it has ${needed.join(', ')}` }
  // The value 0 only means that a right does not propagate.
  const missing = needed.filter((right) => !(right in held))
  if (missing.length === 0) return {}
  const { user, tokenName } = api.login
  const fix = `on a Proxmox host (docs/proxmox.md), run: pveum acl modify ${path} --users ${user} --roles ${role}`
  const ifSeparated = `With privilege separation, add --tokens '${user}!${tokenName}'`
  return {
    refusal: `cannot be changed, because the token lacks ${missing.join(', ')} on ${path}; ${fix}. ${ifSeparated}`,
  }
}
