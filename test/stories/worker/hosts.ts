import { HOST_OFFERING } from '../../../src/core/model/machine.ts'
import type { HostEffect } from '../../../src/core/tasks/changed-hosts.ts'
import type { TaskCall, TaskRun } from '../../../src/ports/tasks.ts'
import { PATCHED } from '../sizes.ts'
import { asWorld, sleep } from '../virtual/clock.ts'
import type { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'

const READ_MS = 100

/** The machines as the provider `ssh` reports them, with a task that needs no reboot. */
export function hostsOf(world: World): object {
  const machineOf = (id: string): Machine => world.machine(id.replace(/^.*\//, ''))
  const runs = new Set<string>()
  const keyOf = (call: TaskCall, run: TaskRun): string => `${call.machineId} ${run.program} ${run.id}`
  const apply = (machine: Machine, call: TaskCall): void => {
    machine.isPatched = !excludesAll(call)
    if (machine.isPatched && world.story.bad?.size === PATCHED)
      Object.assign(machine, { isChanged: true, bootedSize: PATCHED })
  }
  return {
    list: async () => ({ machines: [...world.machines.values()].flatMap(rolesOf), groups: [] }),
    get: (id: string) => sleep(READ_MS).then(() => rolesOf(machineOf(id)).find((role) => role.id === id) ?? null),
    refusals: async () => [],
    clusterOperation: async () => null,
    os: {
      reboot: async (id: string, bootId: string) => {
        const machine = machineOf(id)
        if (machine.isUp && machine.bootId === bootId) void asWorld(() => machine.stop().then(() => machine.start()))
      },
      rebootSignal: async () => ({ kind: 'no' }),
      hostState: async (id: string) => ({
        bootId: machineOf(id).bootId,
        services: new Map(),
        mounts: new Map(),
        notInBoot: [],
      }),
    },
    tasks: {
      check: async (call: TaskCall) =>
        machineOf(call.machineId).isPatched || excludesAll(call)
          ? { kind: 'current', why: '' }
          : { kind: 'outdated', why: '1 update' },
      start: async (call: TaskCall, run: TaskRun) => {
        runs.add(keyOf(call, run))
        if (run.program === 'apply') apply(machineOf(call.machineId), call)
      },
      stateOf: async (call: TaskCall, run: TaskRun) =>
        runs.has(keyOf(call, run))
          ? { kind: 'ended', log: '', exitCode: 0, bootId: machineOf(call.machineId).bootId }
          : { kind: 'notStarted' },
      effectOf: async (call: TaskCall) => effectOn(machineOf(call.machineId)),
    },
  }
}

function effectOn({ name, bootedSize }: Machine): HostEffect {
  if (bootedSize !== PATCHED) return {}
  const command = ['ssh', name, 'sudo', '/var/lib/noderoll/tasks/patch/state/revert-packages']
  const packages = [{ name: 'libc6', from: '2.36-9', to: '2.36-10' }]
  return { kernel: { from: '6.1.0-28', to: '6.1.0-28' }, packages, waysBack: [{ what: 'packages', command }] }
}

function excludesAll({ variables }: TaskCall): boolean {
  return variables.NODEROLL_EXCLUDE === '*'
}

function rolesOf({ name, isUp, isControl, bootId }: Machine) {
  const unknown = {
    providerId: null,
    operation: null,
    rootDiskGiB: null,
    rootDiskFixed: null,
    cpu: null,
    memoryMiB: null,
  }
  const host = { address: name, serial: ['10%'], behind: [], needsDrain: false, isUnconfirmed: false, versions: [] }
  return (isControl ? ['etcd', 'control'] : ['worker']).map((role) => ({
    ...{ id: `${role}/${name}`, name, offering: HOST_OFFERING, affinityGroups: [], ...unknown },
    power: isUp ? 'running' : 'unknown',
    host: { ...host, role, ...(isUp ? { bootId } : { isUnreachable: true }) },
  }))
}
