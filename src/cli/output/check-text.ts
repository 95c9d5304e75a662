import { fileURLToPath } from 'node:url'
import type { CheckCode, CheckFinding, CheckKind, CheckReport } from '../../core/check/report.js'
import { sayCommand } from '../../core/findings/reader.js'
import { sayRemediesTo } from '../../core/findings/remedy.js'
import { counted, sayNames } from '../../core/text/lists.js'
import { printableLine } from '../../core/text/printable.js'
import { withoutKind } from '../../core/workloads/workload.js'
import { foldLines, paragraphs } from './layout.js'

/** A screen of 80 by 24 also has the command and the next prompt. */
const [WIDTH, MOST_ROWS] = [79, 22]
const TEXT_WIDTH = 60
const READ_ONLY = fileURLToPath(new URL('../../../deploy/read-only.yaml', import.meta.url))
const WORKLOADS = 'some workloads (deployments, statefulsets or daemonsets)'

const HEADINGS: Readonly<Record<CheckKind, string>> = {
  block: 'Blocks a drain',
  data: 'Loses data',
  outage: 'Goes down',
  pending: 'Runs with fewer pods',
}

/** The cause and the remedy that all findings of a code share. */
const LINES: Readonly<Record<CheckCode, string>> = {
  budgetNeverAllows: 'A PDB allows no eviction. Lower it, so that one pod may go',
  budgetNotComputed: 'Kubernetes cannot compute a PDB. Narrow its selector',
  budgetNeedsNode: 'A PDB needs pods without another node. Add one, or lower it',
  budgetUnhealthy: 'A PDB has pods that are not Ready. Fix those pods',
  primaryWithoutReplica: 'A PDB protects a primary without a replica. Add one',
  overlappingBudgets: 'Several PDBs select one pod. Keep only one of them',
  podWithoutController: 'A pod has no controller. Delete it, or use a Deployment',
  nodeNotReady: 'A node is not Ready. Repair it, or delete it',
  podStuck: 'A pod is stuck in Terminating. Check its finalizers',
  budgetOfOperator: "An operator's PDB may block. Follow its maintenance guide",
  emptyDirErased: 'An emptyDir or ephemeral volume is erased. Use a plain PVC',
  jobEnds: 'A job is interrupted. Let it finish first',
  scratchErased: 'Probably only scratch files. If not, use a PersistentVolume',
  noOtherNode: 'Until its node is back. Give it a second suitable node',
  lengthUnknown: 'For an unknown time. Check again with the missing rights',
  singleReplica: 'While its only pod moves. If it can run twice, add one',
  replicasOnOneNode: 'All replicas share a node. Spread them over several nodes',
  replicasGather: 'Earlier drains gather all replicas. Let one PDB keep a pod',
  nodesTooFull: 'Perhaps, because the nodes are nearly full. Add a node',
  podNotRecreated: 'An evicted pod would not come back. Fix its workload',
  podWithoutNode: 'A pod waits for its node. Add a node that suits it',
}

const MINOR: readonly unknown[] = ['jobEnds', 'scratchErased'] satisfies CheckCode[]

/** `toCluster` are the options that lead another command to the same cluster. */
export function checkText(report: CheckReport, isVerbose: boolean, toCluster: readonly string[]): string {
  const { nodes, findings, managedBy, virtualNodes, cordonedNodes, unchecked } = report
  const init = sayCommand(['noderoll', 'init', ...toCluster.map(printableLine)])
  const notes = [
    ...(isVerbose ? unchecked.map(({ resource, question }) => `Not checked: ${question} (${resource})`) : []),
    unchecked.length > 0 &&
      `Incomplete: you may not read ${unchecked.map(({ resource }) => (resource === 'workloads' ? WORKLOADS : resource)).join(', ')}. For the rights, see ${READ_ONLY}`,
    cordonedNodes.length > 0 && `Assumed to stay cordoned, and to take no pods: ${sayNames(cordonedNodes, 1)}.`,
    virtualNodes.length > 0 && `Left out: ${counted(virtualNodes.length, 'node')} of Fargate or a virtual kubelet.`,
    managedBy.length > 0 && `Managed by ${managedBy.join(' and ')}: a new node may come first, and take waiting pods.`,
    nodes.length > 0 && managedBy.length === 0 && `Nothing was changed. To resize, patch or reboot: ${init}`,
  ].flatMap((line) => (line ? foldLines(line, WIDTH).split('\n') : []))
  const head = foldLines(headline(report), WIDTH).split('\n')
  const rows = MOST_ROWS - head.length - notes.length - 1
  if (isVerbose) return paragraphs(head, ...byKind(findings).map(inFull), notes).join('\n')
  return [
    ...head,
    ...(findings.length > 0 ? inShort(findings, rows) : []),
    ...(notes.length > 0 ? [''] : []),
    ...notes,
  ].join('\n')
}

function headline({ context, nodes, findings, isBlocked }: CheckReport): string {
  if (nodes.length === 0) return `${context}: there is no node to drain`
  const blocks = findings.filter(({ kind }) => kind === 'block')
  const blocked = new Set(blocks.flatMap((one) => (one.plain === 'yes' ? one.nodes : [])))
  const start = `${context}: if ${nodes.length === 1 ? `${nodes[0]} is drained` : `${nodes.length} nodes are drained in turn`}`
  const named = `${start}, kubectl drain fails on ${sayNames(nodes.filter((name) => blocked.has(name)))}`
  if (isBlocked) return named.length <= WIDTH ? named : `${start}, kubectl drain fails on ${blocked.size}`
  if (isBlocked === null) return `${start}, it is unknown whether a drain fails`
  if (blocks.length > 0) return `${start}, a drain may be blocked`
  return `${start}, no drain is blocked${findings.length === 0 ? ', and nothing goes down' : ''}`
}

function byKind(findings: readonly CheckFinding[]): CheckFinding[][] {
  return groupsOf(findings, 'kind')
}

function groupsOf(findings: readonly CheckFinding[], field: 'kind' | 'code'): CheckFinding[][] {
  return [...new Set(findings.map((one) => one[field]))].map((value) => findings.filter((one) => one[field] === value))
}

/** Gives each code two rows. If they do not fit, each kind keeps its worst codes. */
function inShort(findings: readonly CheckFinding[], rows: number): string[] {
  const kinds = byKind(findings).map((some) => groupsOf(some, 'code'))
  const byRank = kinds
    .flatMap((groups) => groups.map((group, rank) => ({ group, rank: MINOR.includes(group[0]?.code) ? rows : rank })))
    .sort((a, b) => a.rank - b.rank)
  const shown = new Set(byRank.slice(0, Math.floor((rows - kinds.length - 2) / 2)).map(({ group }) => group))
  const hasBoth = findings.some(({ noderoll }) => noderoll !== undefined)
  const row = (text: string, plain: string, noderoll: string): string =>
    `${text.padEnd(TEXT_WIDTH + 1)}${plain.padStart(9)}${hasBoth ? noderoll.padStart(9) : ''}`
  const linesOf = (group: readonly CheckFinding[]): string[] => [
    row(`  ${group[0] && LINES[group[0].code]}`, sayCount(group, 'plain'), sayCount(group, 'noderoll')),
    `    ${fittingNames(group)}`,
  ]
  const lines = kinds.flatMap((groups, index) => {
    const heading = HEADINGS[groups[0]?.[0]?.kind ?? 'block']
    return [
      index === 0 ? row(heading, 'kubectl', 'noderoll') : heading,
      ...groups.filter((one) => shown.has(one)).flatMap(linesOf),
    ]
  })
  const left = findings.length - [...shown].flat().length
  return [
    '',
    ...lines,
    `${left > 0 ? `${counted(left, 'more finding')}, and all` : 'All'} causes and remedies: --verbose`,
  ]
}

/** A range means that some findings are not certain. */
function sayCount(group: readonly CheckFinding[], drain: 'plain' | 'noderoll'): string {
  if (group.every((one) => one[drain] === 'stops')) return 'stops'
  const least = group.filter((one) => one[drain] === 'yes').length
  const most = group.filter((one) => one[drain] !== 'no').length
  return least === most ? `${least}` : `${least}-${most}`
}

function fittingNames(group: readonly CheckFinding[]): string {
  const names = group.map(({ kind, code, subject, nodes }) => {
    const showsNode = code === 'noOtherNode' || (kind === 'block' && code !== 'nodeNotReady' && nodes.length === 1)
    return `${withoutKind(subject)}${showsNode ? ` (${nodes[0]})` : ''}`
  })
  const fitting = [5, 4, 3, 2, 1].map((most) => sayNames(names, most)).find(({ length }) => length <= WIDTH - 4)
  const rest = names.length > 1 ? ` and ${names.length - 1} more` : ''
  return (
    fitting ??
    `${names[0]?.slice(0, WIDTH - 5 - rest.length)}${(names[0]?.length ?? 0) > WIDTH - 5 - rest.length ? '…' : ''}${rest}`
  )
}

function inFull(findings: readonly CheckFinding[]): string[] {
  return [
    HEADINGS[findings[0]?.kind ?? 'block'],
    ...findings.flatMap(({ subject, nodes, reason, remedy, remedies, plain, noderoll }) => [
      `  ${subject}${nodes.length > 0 ? ` on ${sayNames(nodes)}` : ''} (kubectl: ${plain}${noderoll ? `, noderoll: ${noderoll}` : ''})`,
      `    Why: ${reason}.`,
      ...`Fix: ${remedies ? sayRemediesTo({}, remedies) : remedy}`.split('\n').map((line) => `    ${line}`),
    ]),
  ]
}
