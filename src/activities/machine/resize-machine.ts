import type { NodeJob } from '../../api/activities.ts'
import { failure } from '../../api/failures.ts'
import { type BatchNode, batchNodeName, offeringsToTry } from '../../core/model/batch.ts'
import { hasOffering, reportedBehind } from '../../core/model/machine.ts'
import { isInGroups, recordedGroups } from '../../core/pools/affinity-groups.ts'
import { capabilityOf, type MachineWants } from '../../ports/machines.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { type NodeEvent, normal } from '../run/node-events.ts'
import { waitFor } from '../run/wait.ts'
import { ensureMachine, type MachineAct } from './machine-act.ts'

/** Gives a stopped machine its new settings. */
export const resizeMachine = defineStep<'resizeMachine'>(
  {
    does: 'change the machine of',
    refusedAs: 'MachineFailed',
    logAs: 'resize',
    events: { ended: (_, { node }) => changedEvent(node), failedAs: 'NoderollChangeFailed' },
  },
  (job, step) => changeMachine(step, job, job.offering),
)

function changedEvent({ why }: BatchNode): NodeEvent {
  return normal('NoderollChanged', `The machine has its new settings and is starting (reason for the rollout: ${why})`)
}

/**
 * Changes a stopped machine to its new settings. If it belongs to a group, such as an Azure scale set, applies the model
 * of the group instead (VMSS-04). Does not use Kubernetes, because the API server may be down.
 */
async function changeMachine(step: Step, job: NodeJob, offering: string | null): Promise<void> {
  const { group, wants } = job.node
  if (group !== undefined) {
    await advanceModel(step, job.node, offering)
    return renew(step, job)
  }
  const { rootDiskGiB } = wants
  await changeSettings(step, job.node, { offering, rootDiskGiB, affinityGroups: recordedGroups(wants) })
}

/**
 * Changes a stopped machine (CKS-17). A change without a way back comes last: some offerings (VM sizes) have none, and
 * no root disk can shrink.
 */
export async function changeSettings(step: Step, node: BatchNode, wants: MachineWants): Promise<void> {
  const { offering, rootDiskGiB: sizeGiB, affinityGroups: groups } = wants
  const { machines } = step.connections
  const { machineId } = node
  const name = batchNodeName(node)
  if (groups !== null) {
    const list = groups.join(', ') || 'none'
    await changeStopped(step, node, {
      act: `affinity groups ${list}`,
      setting: 'affinityGroups',
      does: `set the affinity groups of ${name} to ${list}`,
      done: (now) => isInGroups(now, groups),
      send: (signal) => capabilityOf(machines, 'resize').setAffinityGroups(machineId, groups, signal),
    })
  }
  if (offering !== null) {
    await changeStopped(step, node, {
      act: `offering ${offering}`,
      setting: 'offerings',
      does: `change ${name} to offering ${offering}`,
      done: (now) => hasOffering(now, offering),
      send: (signal) => capabilityOf(machines, 'resize').setOffering(machineId, offering, signal),
    })
  }
  if (sizeGiB !== null) {
    await changeStopped(step, node, {
      act: `root disk ${sizeGiB} GiB`,
      setting: 'rootDiskGiB',
      does: `grow the root disk of ${name} to ${sizeGiB} GiB`,
      done: ({ rootDiskGiB }) => rootDiskGiB !== null && rootDiskGiB >= sizeGiB,
      send: (signal) => capabilityOf(machines, 'resize').growRootDisk(machineId, sizeGiB, signal),
    })
  }
}

/** Writes `offering` to the model of the group if the model has an offering that this machine has already tried. */
async function advanceModel({ connections, attempt }: Step, node: BatchNode, offering: string | null): Promise<void> {
  const offerings = offeringsToTry(node)
  const place = offerings.indexOf(offering)
  if (offering === null || place < 1) return
  const groups = capabilityOf(connections.machines, 'groups')
  await waitFor<true>(attempt, {
    limit: null,
    look: async () => {
      const group = await groups.group(node.group ?? '', attempt.signal)
      const why = [`the model of ${group.id} is changing to ${offering}`]
      if (group.operation !== null) return { why }
      if (!offerings.slice(0, place).includes(group.model.offering)) return { done: true }
      attempt.mayStillAct()
      await groups.setModel(group, { offering }, attempt.signal)
      return { why }
    },
  })
}

/** Updates a stopped machine to the model of its scale set. For `reimage`, also creates the root disk again. */
async function renew(step: Step, { node, baseline }: NodeJob): Promise<void> {
  const { connections, attempt } = step
  const { machineId, strategy, how } = node
  const { machines } = connections
  const isRepeated = !attempt.isFirst
  const before = await machines.get(machineId, attempt.signal)
  // Only the ConfigMap shows whether the bootstrap data is really old. If it is, noderoll rolls the node after its start.
  const differs = before?.group?.behind.some(({ kind }) => kind !== 'bootstrap')
  if (how !== 'roll' && !baseline.foundMarked && !isRepeated && !differs) return
  if (before?.power === 'running' && !differs && !isRepeated && (await wasBeforeReset(step, node))) return
  const name = batchNodeName(node)
  await changeStopped(step, node, {
    act: 'model',
    does: `update ${name} to the model of its group`,
    // After this request, `behind` may still contain the image, because only `reimage` changes the image.
    done: (machine, isComplete) => isComplete || reportedBehind(machine).length === 0,
    send: (signal) => capabilityOf(machines, 'renew').applyModel(machineId, signal),
  })
  if (strategy !== 'reimage') return
  await changeStopped(step, node, {
    act: 'reimage',
    does: `reimage ${name}`,
    // The provider starts the machine after the reimage. If a retry finds the machine running, an earlier attempt has
    // already reimaged it.
    done: ({ power }, isComplete) => isComplete || (isRepeated && power === 'running'),
    send: (signal) => capabilityOf(machines, 'renew').reimage(machineId, signal),
  })
}

/** True if the run before a workflow reset has changed this node: it has the mark of that run, or none any more (CKS-24). */
async function wasBeforeReset({ connections, attempt }: Step, { node: name }: BatchNode): Promise<boolean> {
  const node = name === null ? null : await connections.cluster.node(name, attempt.signal)
  return node !== null && node.marks.attempt?.run !== attempt.runId
}

/** Changes a setting only while the machine is stopped (CKS-17). */
async function changeStopped(step: Step, node: BatchNode, act: Omit<MachineAct, 'ready'>): Promise<void> {
  await ensureMachine(step, node, {
    ...act,
    ready: ({ power }) => {
      if (power !== 'running') return power === 'stopped'
      const why = 'another client started the machine before noderoll changed its settings. Start the rollout again'
      throw failure('MachineFailed', why)
    },
  })
}
