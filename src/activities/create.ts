import type { RolloutActivities } from '../api/activities.js'
import type { World } from '../ports/connections.js'
import { nextBatch } from './batch/next-batch.js'
import { preflightBatch } from './batch/preflight-batch.js'
import { beginRollout, letGo } from './cluster/begin-rollout.js'
import { checkSettings } from './cluster/check-settings.js'
import { checkSpec, checkTarget } from './cluster/check-spec.js'
import { readPlan } from './cluster/read-plan.js'
import { readStatus } from './cluster/read-status.js'
import { lookForRelease, release } from './cluster/release.js'
import { storeSettings } from './cluster/store-settings.js'
import { takeLease } from './cluster/take-lease.js'
import { drainNode } from './drain/drain-node.js'
import { prepareHosts } from './machine/prepare-hosts.js'
import { resizeMachine } from './machine/resize-machine.js'
import { restoreMachine } from './machine/restore-machine.js'
import { startMachine } from './machine/start-machine.js'
import { stopMachine } from './machine/stop-machine.js'
import { cordonNodes } from './node/cordon-nodes.js'
import { failNode } from './node/fail-node.js'
import { quarantineNode } from './node/quarantine-node.js'
import { undoNodes } from './node/undo-nodes.js'
import { verifyNode } from './node/verify-node.js'
import { addMachine } from './strategies/replace/add-machine.js'
import { removeMachine } from './strategies/replace/remove-machine.js'
import { confirmServices } from './strategies/services/confirm-services.js'
import { installServices } from './strategies/services/install-services.js'
import { restoreServices } from './strategies/services/restore-services.js'
import { revertServices } from './strategies/services/revert-services.js'
import { updateServices } from './strategies/services/update-services.js'

export function createActivities(world: World): RolloutActivities {
  return {
    checkSpec: checkSpec(world),
    checkTarget: checkTarget(world),
    takeLease: takeLease(world),
    beginRollout: beginRollout(world),
    checkSettings: checkSettings(world),
    storeSettings: storeSettings(world),
    prepareHosts: prepareHosts(world),
    letGo: letGo(world),
    nextBatch: nextBatch(world),
    preflightBatch: preflightBatch(world),
    cordonNodes: cordonNodes(world),
    drainNode: drainNode(world),
    stopMachine: stopMachine(world),
    resizeMachine: resizeMachine(world),
    startMachine: startMachine(world),
    restoreMachine: restoreMachine(world),
    addMachine: addMachine(world),
    removeMachine: removeMachine(world),
    installServices: installServices(world),
    confirmServices: confirmServices(world),
    revertServices: revertServices(world),
    updateServices: updateServices(world),
    restoreServices: restoreServices(world),
    verifyNode: verifyNode(world),
    undoNodes: undoNodes(world),
    quarantineNode: quarantineNode(world),
    failNode: failNode(world),
    release: release(world),
    lookForRelease: lookForRelease(world),
    readPlan: readPlan(world),
    readStatus: readStatus(world),
  }
}
