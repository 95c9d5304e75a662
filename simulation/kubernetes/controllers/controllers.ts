import { PODS } from '../kinds/pod.ts'
import { REPLICA_SETS } from '../kinds/workload.ts'
import type { ApiObject } from '../objects/api-object.ts'
import { ObjectIndex } from '../objects/object-index.ts'
import type { Registry } from '../objects/registry.ts'
import { RESOURCES } from '../objects/resources.ts'
import type { Gate } from '../server/gate.ts'
import { ControllerLoop } from './controller-loop.ts'
import { DaemonSetController } from './daemon-set-controller.ts'
import { DeploymentController } from './deployment-controller.ts'
import { DisruptionController } from './disruption-controller.ts'
import { GarbageCollector } from './garbage-collector.ts'
import { NamespaceController } from './namespace-controller.ts'
import { NodeController } from './node-controller.ts'
import { PodCollector } from './pod-collector.ts'
import { ReplicaSetController } from './replica-set-controller.ts'
import { Scheduler } from './scheduler.ts'
import { StatefulSetController } from './stateful-set-controller.ts'

/** Starts the scheduler and the controllers of the controller manager. */
export function startControllers(
  registry: Registry,
  gate: Gate,
): { readonly controllerManager: ControllerLoop; readonly scheduler: ControllerLoop } {
  const { store } = registry
  const ownersOf = ({ metadata }: ApiObject) => (metadata.ownerReferences ?? []).map(({ uid }) => uid)
  const podsByOwner = new ObjectIndex(store, PODS, ownersOf)
  const podsByNode = new ObjectIndex(store, PODS, ({ spec }) => [spec.nodeName ?? ''])
  const setsByOwner = new ObjectIndex(store, REPLICA_SETS, ownersOf)
  const dependents = new Map(
    RESOURCES.map((resource) => [resource, new ObjectIndex(store, resource, ownersOf)] as const),
  )
  return {
    controllerManager: new ControllerLoop(store, gate, [
      // Run the DisruptionController first. It identifies evicted pods by name, so it must process a deleted pod before
      // the StatefulSetController creates a new pod with the same name.
      new DisruptionController(store),
      new NodeController(store),
      new DeploymentController(registry, setsByOwner),
      new ReplicaSetController(registry, podsByOwner),
      new StatefulSetController(registry, podsByOwner),
      new DaemonSetController(registry, podsByOwner),
      new GarbageCollector(store, dependents),
      new NamespaceController(store),
      new PodCollector(store, podsByNode),
    ]),
    scheduler: new ControllerLoop(store, gate, [new Scheduler(store, podsByNode)]),
  }
}
