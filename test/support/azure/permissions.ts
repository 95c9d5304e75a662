import { readFile } from 'node:fs/promises'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'

const VERBS: Readonly<Record<string, string>> = { GET: 'read', POST: 'action', DELETE: 'delete' }

/**
 * Returns the permissions that the requests to Azure needed. If `onGroup` is true, returns only the permissions on
 * resource groups. Otherwise, returns only those on the subscription.
 */
export function usedPermissions(arm: ArmCloud, onGroup: boolean): string[] {
  const requests = arm.log.all().filter(({ url }) => /\/resourcegroups\//i.test(url) === onGroup)
  return [...new Set(requests.map(({ method, url }) => permissionFor(method, new URL(url, arm.url))))].sort()
}

/** Returns the permissions of a role in deploy/, in lower case. */
export async function permissionsOfRole(file: string): Promise<string[]> {
  const { Actions } = JSON.parse(await readFile(new URL(`../../../deploy/${file}`, import.meta.url), 'utf8'))
  return Actions.map((action: string) => action.toLowerCase())
}

/** Returns the permission for a request, such as `microsoft.compute/virtualmachines/start/action`. */
function permissionFor(method: string, { pathname }: URL): string {
  const [, path = ''] = pathname.toLowerCase().split('/providers/')
  const [namespace, ...segments] = path.split('/')
  // Types and names alternate in the path of an Azure resource. Keep only the types.
  const types = segments.filter((_, at) => at % 2 === 0).join('/')
  return `${namespace}/${types}/${VERBS[method] ?? 'write'}`
}
