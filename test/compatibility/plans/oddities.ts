import { cordon, markAsLeft, patchNode } from '../../support/rollout/batch-nodes.js'
import { addLocalVolume } from '../../support/rollout/local-volumes.js'
import type { RolloutBed } from '../../support/rollout/rollout-bed.js'
import { makeNotReady } from '../../support/rollout/story-world.js'
import type { Platform } from './platforms.js'

type Arrange = (bed: RolloutBed, node: string, platform: Pick<Platform, 'stop'>) => Promise<unknown>

/** The states in which a rollout can find a node. */
export const ODDITIES = {
  stopped: (_, node, { stop }) => stop(node),
  marked: (bed, node) => markAsLeft(bed, node),
  leftOff: (bed, node, { stop }) => markAsLeft(bed, node, { acting: true }).then(() => stop(node)),
  failed: (bed, node) => markAsLeft(bed, node, { acting: true, failure: true }),
  quarantined: (bed, node) => markAsLeft(bed, node, { quarantine: true }),
  cordoned: (bed, node) => cordon(bed, node),
  notReady: (bed, node) => makeNotReady(bed, node),
  excluded: (bed, node) => patchNode(bed, node, { metadata: { annotations: { 'noderoll.io/exclude': 'true' } } }),
  announced: (bed, node) =>
    patchNode(bed, node, { spec: { taints: [{ key: 'aks-node-termination-handler/reboot', effect: 'NoSchedule' }] } }),
  withLocalVolume: (bed, node) => addLocalVolume(bed.kube.api, 'db', node),
} satisfies Record<string, Arrange>

export type Oddity = keyof typeof ODDITIES
