import type { Wrong } from '../story.ts'
import type { World } from '../world/world.ts'

/** With the test pod, a node that starts no pod or has no network must never return to service. */
export function brokenNodesInService({ story, machines, faults, kubelets, cordoned }: World, type: string): Wrong[] {
  if (story.network === undefined || story.network.isBlind) return []
  const broken = [...machines.values()].filter((one) => faults.hits(one, 'stuck') || faults.hits(one, 'no network'))
  return broken.flatMap((machine): Wrong[] => {
    if (type === 'done') return [{ kind: 'false_done', what: `${machine.name} is broken` }]
    const hasPod = kubelets.on(machine).some(({ app }) => app && app.kind !== 'DaemonSet')
    return hasPod || !cordoned.includes(machine.name)
      ? [{ kind: 'damage', what: `the broken ${machine.name} takes pods` }]
      : []
  })
}
