/** The activities of the strategy `services`. The type parameters avoid a circular import of `activities.ts`. */
export interface ServiceActivities<NodeJob, ChangeJob, Stopped> {
  /** Updates the services of a machine one after the other, and waits until each is healthy. Keeps all old files. */
  installServices(input: ChangeJob): Promise<Stopped>
  /** Makes the new files the last working state. Call it after the node has passed its verification. */
  confirmServices(input: NodeJob): Promise<void>
  /**
   * Returns all services of a machine to the last working state, also after `confirmServices` with the same token.
   * Throws unless all services that ran before the update run again. Does not need Kubernetes.
   */
  revertServices(input: NodeJob): Promise<{ readonly restored: readonly string[] }>
}
