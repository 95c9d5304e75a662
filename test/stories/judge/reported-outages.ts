import type { End, Wrong } from '../story.ts'
import type { World } from '../world/world.ts'
import type { Witness } from './witness.ts'

/** Each outage begins and ends in whole seconds, and an app can have several. */
const SLACK_SECONDS = 3
const SLACK = 0.05

/** Compares the outages in the result with those in the world, for the apps that worked when the rollout began. */
export function misreportedOutages(result: End['result'], witness: Witness, world: World): Wrong[] {
  const outages = result?.applications?.outages
  if (outages === undefined) return []
  // Without any pod, nothing shows whether an app is deleted, or only between two versions.
  return witness.workingAtStart
    .filter(({ pods, pending }) => pods.length + pending.length > 0)
    .flatMap(({ name, hasShownOwnFault }) => {
      const real = witness.downSeconds[name] ?? 0
      const told = outages.workloads.find(({ workload }) => workload.endsWith(`/${name}`))?.seconds ?? 0
      const slack = SLACK_SECONDS + SLACK * real
      if (told <= real + slack && (outages.isPartial || told >= real - slack)) return []
      const wasOnDeadNode =
        hasShownOwnFault && [...world.machines.values(), ...world.deleted.values()].some(({ hasDied }) => hasDied)
      const what = `${name} was down for ${Math.round(real)} s, and the result says ${told} s`
      return { kind: 'outages_misreported', what, cause: wasOnDeadNode ? 'silent node' : undefined }
    })
}
