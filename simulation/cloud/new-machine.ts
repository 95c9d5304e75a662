import { randomBytes } from 'node:crypto'
import type { MachineType } from '../../src/core/model/machine.ts'
import type { CloudState, SimulatedMachine, SimulatedTaint } from './cloud-state.ts'

export interface NewMachine {
  readonly cluster: string
  /** Host name of the machine. The machine's Node has the same name. */
  readonly name: string
  /** Name of the machine in the cloud, if it differs from the host name. */
  readonly displayName?: string
  readonly type: MachineType
  readonly offering?: string
  readonly rootDiskGiB?: number
  readonly rootDiskFixed?: string
  /** Names of the machine's affinity groups. The cloud must already have these groups. */
  readonly affinityGroups?: readonly string[]
  readonly power?: 'running' | 'stopped'
  /** Default: true, except on `etcd` machines. */
  readonly runsKubelet?: boolean
  readonly nodeLabels?: Readonly<Record<string, string>>
  readonly nodeTaints?: readonly SimulatedTaint[]
  /** Default: true on `etcd` and `control` machines. */
  readonly etcdMember?: boolean
}

/**
 * Builds a machine. Its id and IP address contain `count`, so `count` must be unique. By default, the machine is
 * running, has a 64 GiB root disk and the first offering, and is in no affinity group.
 */
export function newMachine(wanted: NewMachine, count: number, state: CloudState): SimulatedMachine {
  const { cluster, name, type, affinityGroups = [] } = wanted
  const id = `m-${count}`
  const running = (wanted.power ?? 'running') === 'running'
  const holdsEtcd = wanted.etcdMember ?? type !== 'worker'
  return {
    ...{ id, name, cluster, type, displayName: wanted.displayName ?? name },
    providerId: `simulated://${cluster}/${id}`,
    ip: `10.${(count >> 16) & 255}.${(count >> 8) & 255}.${count & 255}`,
    offering: wanted.offering ?? state.offerings[0]?.name ?? 'none',
    rootDiskGiB: wanted.rootDiskGiB ?? 64,
    rootDiskFixed: wanted.rootDiskFixed ?? null,
    affinityGroups: state.affinityGroups.filter((group) => affinityGroups.includes(group.name)),
    placement: running ? [...affinityGroups] : [],
    power: running ? 'running' : 'stopped',
    operation: null,
    upSince: running ? Date.now() : null,
    runsKubelet: wanted.runsKubelet ?? type !== 'etcd',
    nodeLabels: { ...wanted.nodeLabels },
    nodeTaints: [...(wanted.nodeTaints ?? [])],
    etcd: holdsEtcd
      ? { id: memberId(), learner: false, listed: true, healthy: true, reason: '', lag: 0, joinMs: 0 }
      : null,
    apiServer: type === 'control' ? { ready: true, reason: '' } : null,
  }
}

/** Creates a random 64-bit id, as etcd does. */
function memberId(): string {
  return randomBytes(8).readBigUInt64BE().toString()
}
