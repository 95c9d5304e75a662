import type { Server, Workload, World } from './world.ts'

/** Returns each way in which the world is less healthy than before. `excused` has names of nodes and workloads. */
export function harmBetween(before: World, after: World, excused: ReadonlySet<string> = new Set()): string[] {
  return [
    ...harmedServers(before, after, excused),
    ...newTroubles(before, after, excused),
    ...lostEquipment(before, after, excused),
    ...missingReplacements(before, after, excused),
    ...harmedWorkloads(before, after, excused),
  ]
}

/** Returns this world without any fault. It is the strictest baseline. */
export function asIfHealthy({ servers, workloads }: World): World {
  return {
    servers: servers.map((server) => ({
      ...server,
      isRunning: true,
      isReady: true,
      isLeftCordoned: false,
      troubles: [],
    })),
    workloads: workloads.map((one) => ({ ...one, pods: one.pods.map((pod) => ({ ...pod, state: 'available' })) })),
  }
}

function harmedServers(before: World, after: World, excused: ReadonlySet<string>): string[] {
  const earlier = new Map(before.servers.map((server) => [server.name, server]))
  return after.servers.flatMap(({ name, isRunning, isReady, isLeftCordoned }) => {
    const was = earlier.get(name)
    if (was === undefined || excused.has(name)) return []
    if (was.isRunning && !isRunning) return `the machine of ${name} is not running`
    if (was.isReady && !isReady) return `node ${name} is not Ready`
    return isInService(was) && isLeftCordoned ? `node ${name} is still cordoned` : []
  })
}

function newTroubles(before: World, after: World, excused: ReadonlySet<string>): string[] {
  return after.servers.flatMap(({ name, troubles }) => {
    const isOld = (trouble: string) => before.servers.some((was) => was.name === name && was.troubles.includes(trouble))
    return troubles.flatMap((trouble) => (excused.has(name) || isOld(trouble) ? [] : `node ${name} has ${trouble}`))
  })
}

/** Compares a new server with what all earlier servers of its group had. Another size may have other devices. */
function lostEquipment(before: World, after: World, excused: ReadonlySet<string>): string[] {
  return after.servers.filter(isInService).flatMap(({ name, group, size, devices, staticPods }) => {
    const same = before.servers.filter((was) => was.name === name)
    const models = same.length > 0 ? same : before.servers.filter((was) => was.group === group)
    const hasLess = (resource: string) =>
      models.every((was) => was.size === size && (was.devices[resource] ?? 0) > (devices[resource] ?? 0))
    const isGone = (pod: string) => !staticPods.includes(pod) && models.every((was) => was.staticPods.includes(pod))
    const lost = [
      ...Object.keys(models[0]?.devices ?? {}).filter(hasLess),
      ...(models[0]?.staticPods ?? []).filter(isGone),
    ]
    return lost
      .filter((what) => !excused.has(name) && !excused.has(what))
      .map((what) => `node ${name} has lost ${what}`)
  })
}

function missingReplacements(before: World, after: World, excused: ReadonlySet<string>): string[] {
  const lost = onlyIn(before, after).filter((server) => isInService(server) && !excused.has(server.name))
  const gained = onlyIn(after, before).filter((server) => isInService(server) || excused.has(server.name))
  return [...new Set(lost.map(({ group }) => group))].flatMap((group) => {
    const names = lost.filter((server) => server.group === group).map(({ name }) => name)
    const count = gained.filter((server) => server.group === group).length
    return count < names.length ? `deleted: ${names.join(', ')}; replacements in service: ${count}` : []
  })
}

/** Objects to each loss, also to one about which noderoll only warns: a test must name what it breaks itself. */
function harmedWorkloads(before: World, after: World, excused: ReadonlySet<string>): string[] {
  const earlier = new Map(before.workloads.map((workload) => [titleOf(workload), workload]))
  const fewerServers = Math.max(0, before.servers.length - after.servers.length)
  return after.workloads.flatMap((workload) => {
    if (excused.has(workload.name)) return []
    const was = earlier.get(titleOf(workload))
    const has = workload.pods.filter(
      ({ state, node }) => state === 'available' || state === 'unclear' || excused.has(node),
    ).length
    if (was === undefined) {
      const isDown = has === 0 && workload.replicas !== 0 && workload.pods.some(({ state }) => state === 'down')
      return isDown ? `${titleOf(workload)} is new, and has 0 Ready pods` : []
    }
    const runs = (node: string) => before.servers.some(({ name, isReady }) => name === node && isReady)
    const had = was.pods.filter(
      ({ state, node }) => state === 'available' || (state === 'starting' && runs(node)),
    ).length
    const needs = workload.kind === 'DaemonSet' ? had - fewerServers : Math.min(had, workload.replicas ?? had)
    if (has >= needs) return []
    return `${titleOf(workload)} has ${has} Ready pods, and had ${had}`
  })
}

function onlyIn(world: World, other: World): Server[] {
  const names = new Set(other.servers.map(({ name }) => name))
  return world.servers.filter(({ name }) => !names.has(name))
}

function isInService({ isReady, isLeftCordoned }: Server): boolean {
  return isReady && !isLeftCordoned
}

function titleOf({ kind, namespace, name }: Workload): string {
  return `${kind} ${namespace}/${name}`
}
