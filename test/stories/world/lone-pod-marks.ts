import type { Pod } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { LonePod } from '../story.ts'
import type { World } from './world.ts'

export const READINESS_GATE = 'kubevirt.io/virtual-machine-unpaused'
export const LABEL = 'task'

export function lonePodOf({ story }: World, { metadata }: Pod): LonePod | undefined {
  return story.lonePods?.find(({ name }) => name === metadata.labels?.[LABEL])
}
