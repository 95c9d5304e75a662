import { failure } from '../../api/failures.js'
import { planRollout } from '../../core/choice/plan.js'
import type { Work } from '../../core/choice/work.js'
import { hasDedicatedEtcd, runsEtcd } from '../../core/cluster/quorum.js'
import {
  dataVerdict,
  erasesDisks,
  erasesTempDisk,
  type HeldData,
  tempDiskVerdict,
  tempDiskWarnings,
} from '../../core/data/data-loss.js'
import { hasUnknownNode, type VolumeHost, volumesOn } from '../../core/data/local-volumes.js'
import type { VolumeRecord } from '../../core/drain/volumes.js'
import { type Cause, type Finding, isRefusal, refusal, sayFinding, warning } from '../../core/findings/finding.js'
import { type BatchNode, batchNodeName, START_POSITION } from '../../core/model/batch.js'
import { type Member, nameOf } from '../../core/model/member.js'
import type { PodRecord } from '../../core/model/pods.js'
import type { RolloutSpec } from '../../core/model/spec.js'
import { isErased } from '../../core/strategies/rules.js'
import { PortError } from '../../ports/errors.js'
import type { CheckInput, PlanInput, StartInput } from '../plan/check-input.js'
import type { Step } from '../run/define-step.js'

/** Returns why the rollout would lose data that the spec does not give up. */
export async function dataRefusals(input: StartInput): Promise<Finding[]> {
  const {
    facts,
    verdict: { skippedPools },
  } = input
  const { rollout, only, startStopped } = input.spec
  if (!rollout || !facts.members.some(({ need, machine }) => isErased(need) || machine.hasTempDisk)) return []
  const { groups } = planRollout({ ...facts, only, startStopped, skippedPools, goLast: [] }, START_POSITION)
  const works = groups.flatMap((group) => group.works)
  return (await checkData(input, works)).filter(isRefusal)
}

export async function dataWarnings(input: PlanInput): Promise<Finding[]> {
  return (await checkData(input, input.works)).filter((one) => !isRefusal(one))
}

/** Checks which data these changes erase. */
async function checkData({ step, spec, facts }: CheckInput, works: readonly Work[]): Promise<Finding[]> {
  const erased = works.filter(erasesDisks)
  const stopped = works.filter((work) => work.how === 'roll' && work.member.machine.hasTempDisk && !erasesDisks(work))
  if (erased.length + stopped.length === 0) return []
  const volumes = await readLocalVolumes(step)
  if (volumes.kind === 'forbidden')
    return [
      (erased.length > 0 || stopped.some(erasesTempDisk) ? refusal : warning)(
        'volumesUnchecked',
        'cluster',
        volumes.reason,
        volumes.remedy,
      ),
    ]
  const isDedicated = hasDedicatedEtcd(facts)
  const heldBy = ({ member }: Work): HeldData => ({
    name: nameOf(member),
    etcdMember: runsEtcd(member, isDedicated),
    volumes: volumes.on(hostOf(member)),
  })
  return [
    ...dataVerdict(erased.map(heldBy), spec.acceptDataLoss),
    ...tempDiskVerdict(stopped.filter(erasesTempDisk).map(heldBy), spec.acceptDataLoss),
    ...tempDiskWarnings(stopped.filter((work) => !erasesTempDisk(work)).map(heldBy)),
  ]
}

/** The last check before a change. A provisioner can create a volume on the node at any time during the rollout. */
export async function mustLoseNoData(
  step: Step,
  { spec, node }: { readonly spec: RolloutSpec; readonly node: BatchNode },
): Promise<void> {
  if (!isErased(node) && !node.losesTempDisk) return
  const volumes = await readLocalVolumes(step)
  // An older version may have begun this resize without the permission, and with a warning.
  if (volumes.kind === 'forbidden' && !isErased(node)) return
  if (volumes.kind === 'forbidden') throw failure('NotAllowed', sayFinding(volumes))
  const name = batchNodeName(node)
  const labels = (await step.connections.cluster.node(name, step.attempt.signal))?.labels ?? null
  const held: HeldData = { name, etcdMember: node.etcdMember, volumes: volumes.on({ name, labels }) }
  const verdict = isErased(node) ? dataVerdict : tempDiskVerdict
  const refusals = verdict([held], spec.acceptDataLoss).filter(isRefusal).map(sayFinding)
  if (refusals.length > 0) throw failure('PreflightFailed', refusals.join('; '))
}

/** True if the machine has a local volume, or if noderoll may not check this. */
export async function mayHoldData(step: Step, member: Member): Promise<boolean> {
  const volumes = await readLocalVolumes(step)
  return volumes.kind === 'forbidden' || volumes.on(hostOf(member)).length > 0
}

function hostOf(member: Member): VolumeHost {
  return { name: nameOf(member), labels: member.node?.labels ?? null }
}

type LocalVolumes =
  | { readonly kind: 'read'; on(host: VolumeHost): VolumeRecord[] }
  | ({ readonly kind: 'forbidden' } & Cause)

async function readLocalVolumes({ connections: { cluster }, attempt: { signal } }: Step): Promise<LocalVolumes> {
  try {
    const volumes = await cluster.volumes(signal)
    const pods: PodRecord[] = []
    for (const namespace of new Set(volumes.filter(hasUnknownNode).flatMap(({ claim }) => claim?.namespace ?? []))) {
      const all = await cluster.selectedPods({ namespace, matchLabels: {}, matchExpressions: [] }, signal)
      pods.push(...all.filter(({ claims }) => claims.length > 0))
    }
    return { kind: 'read', on: (host) => volumesOn(host, volumes, pods) }
  } catch (error) {
    if (!(error instanceof PortError) || !error.notAllowed) throw error
    const remedy = 'Allow noderoll to list persistentvolumes (deploy/rbac.yaml)'
    return {
      kind: 'forbidden',
      reason: `noderoll cannot check whether the change erases local volumes: ${error.message}`,
      remedy,
    }
  }
}
