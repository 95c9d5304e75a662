import { z } from 'zod'
import { isInGroups } from '../../core/pools/affinity-groups.ts'
import { portErrorKind } from '../../ports/errors.ts'
import type { MachineChange } from '../../ports/machines.ts'
import type { CloudStackClient } from './client.ts'
import type { CksCluster } from './schema.ts'

/** A major and a minor version. The release after 4.23 has the number 24.0. */
type Release = readonly [major: number, minor: number]

/** The newest release whose rules for the VMs of a cluster noderoll knows. docs/cloudstack.md names it, too. */
const NEWEST_CHECKED: Release = [4, 23]
/** Source: `KubernetesServiceHelperImpl.checkVmAffinityGroupsCanBeUpdated`. */
const FIXES_AFFINITY_GROUPS: Release = [4, 23]

const capabilitiesAnswer = z.object({ capability: z.object({ cloudstackversion: z.string().regex(/^\d+\.\d+/) }) })

/** The version of the management server, such as `4.22.1.0`, or why noderoll could not read it. */
export type ServerVersion =
  { readonly kind: 'known'; readonly text: string } | { readonly kind: 'unknown'; readonly why: string }

/** The role of an older installation does not allow this command. */
export async function readVersion(client: CloudStackClient, signal: AbortSignal): Promise<ServerVersion> {
  try {
    const { capability } = await client.call('listCapabilities', 'listCapabilities', {}, capabilitiesAnswer, signal)
    return { kind: 'known', text: capability.cloudstackversion }
  } catch (error) {
    const kind = portErrorKind(error)
    if (kind !== 'refused' && kind !== 'notFound') throw error
    return { kind: 'unknown', why: (error as Error).message }
  }
}

/** Returns the changes of this VM that the server forbids because the VM belongs to a cluster. */
export function versionRefusals(
  { machine, wants: { affinityGroups } }: MachineChange,
  cluster: CksCluster,
  version: ServerVersion,
): string[] {
  if (version.kind === 'unknown' || compared(version.text, FIXES_AFFINITY_GROUPS) < 0) return []
  // The rule is for the VMs that the Kubernetes Service has created.
  const isExternal = cluster.virtualmachines?.find(({ id }) => id === machine.id)?.isexternalnode
  if (isExternal || !affinityGroups?.length || isInGroups(machine, affinityGroups)) return []
  return [
    `CloudStack ${version.text} does not change the affinity groups of a VM in a Kubernetes cluster; set affinityGroups: [] to keep the groups. To change them, stop the cluster and call updateKubernetesClusterAffinityGroups`,
  ]
}

/** Warns if noderoll cannot know which changes the server forbids. */
export function versionWarnings(version: ServerVersion): string[] {
  const risk = 'CloudStack may refuse a change after the VM has stopped'
  if (version.kind === 'unknown')
    return [
      `noderoll could not check the version of CloudStack, so ${risk}; allow listCapabilities in the role of the worker (${version.why})`,
    ]
  if (compared(version.text, NEWEST_CHECKED) <= 0) return []
  return [
    `CloudStack ${version.text} is newer than ${NEWEST_CHECKED.join('.')}, the newest version that noderoll knows. ${risk}; try one node first, with --limit 1`,
  ]
}

function compared(version: string, [major, minor]: Release): number {
  const [ownMajor = 0, ownMinor = 0] = version.split('.').map((part) => Number.parseInt(part, 10))
  return ownMajor - major || ownMinor - minor
}
