import { isRefusal } from '../findings/finding.ts'
import type { ImpactFacts } from '../forecast/impact-facts.ts'
import { foldersAtRisk } from '../forecast/lost-files.ts'
import { parseSelector } from '../model/label-selector.ts'
import type { NodeRecord } from '../model/node.ts'
import type { NodeDrain } from '../model/node-drain.ts'
import { isServing } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { belongsToNode } from '../workloads/room.ts'
import { beforeCordon } from './move.ts'
import { withDefaults } from './refusals.ts'
import type { CheckFinding, NextDrain } from './report.ts'

/** Each try packs pods into the whole cluster. */
const MOST_TRIED_NODES = 3

export interface Checked {
  readonly chosen: readonly NodeRecord[]
  readonly findings: readonly CheckFinding[]
  readonly lookup: PodLookup
}

/** Returns the drain that the user has selected. Without a selection, it looks for one node that can be drained. */
export function nextDrain(
  asked: NodeDrain,
  facts: ImpactFacts,
  { chosen, findings, lookup }: Checked,
): NextDrain | undefined {
  const nodesOf = (some: readonly CheckFinding[]): Set<string> => new Set(some.flatMap(({ nodes }) => nodes))
  const blocked = nodesOf(
    // The command gives up the folders of its pods.
    findings.filter(
      ({ kind, code, noderoll }) =>
        noderoll === 'stops' ||
        (noderoll === 'refuses' && (kind !== 'data' || code === 'claimDeleted')) ||
        (kind === 'block' && noderoll === 'yes'),
    ),
  )
  const harmed = nodesOf(findings.filter(({ code, noderoll }) => code === 'noOtherNode' && noderoll === 'yes'))
  const atRisk = (nodes: readonly NodeRecord[]): string[] =>
    foldersAtRisk({ ...withDefaults(facts), pods: nodes.flatMap(({ name }) => lookup.on(name)) })
  const erases = (node: NodeRecord): boolean => atRisk([node]).length > 0
  const toDrain = (drain: NodeDrain, nodes: readonly NodeRecord[]): NextDrain => ({
    arguments: [
      ...(drain.names ?? ['-l', drain.selector ?? '']),
      ...(drain.to === undefined ? [] : ['--to', drain.to]),
      ...(drain.withoutRoom === 'autoscaler' ? ['--autoscaler'] : []),
      ...(drain.ignore ?? []).flatMap((name) => ['--ignore', name]),
      ...atRisk(nodes).flatMap((name) => ['--accept-data-loss', name]),
    ],
    needsFix: nodes.some(({ name }) => blocked.has(name)) || beforeCordon(drain, facts).findings.some(isRefusal),
  })
  if (asked.names || parseSelector(asked.selector ?? '')) return toDrain(asked, chosen)

  const isEmpty = ({ name }: NodeRecord): boolean =>
    !lookup.on(name).some((pod) => isServing(pod) && !belongsToNode(pod))
  // Each flaw weighs more than all later ones.
  const flawsOf = (node: NodeRecord): number =>
    [
      blocked.has(node.name),
      node.ready !== 'ready',
      node.controlPlane || node.etcdRole,
      erases(node),
      harmed.has(node.name),
      isEmpty(node),
    ].reduce((sum, has) => 2 * sum + Number(has), 0)
  const ranked = chosen.map((node) => ({ node, flaws: flawsOf(node) })).sort((a, b) => a.flaws - b.flaws)
  let first: NextDrain | undefined
  for (const { node } of ranked.slice(0, MOST_TRIED_NODES)) {
    const one = toDrain({ names: [node.name], withoutRoom: asked.withoutRoom }, [node])
    if (!one.needsFix) return one
    first ??= one
  }
  return first
}
