import { setImmediate as nextTurn } from 'node:timers/promises'
import { readDeletedClaims } from '../activities/data/deleted-claims.ts'
import { moveObstacles } from '../activities/drain/move-obstacles.ts'
import { existingDaemonSets } from '../activities/plan/daemon-sets.ts'
import { admitTemplates, tryEvictions, trySuccessors } from '../activities/plan/dry-runs.ts'
import type { Reading } from '../activities/run/reading.ts'
import { readGoodRuns, withLastRuns } from '../activities/workloads/read-last-runs.ts'
import { READS_AT_ONCE } from '../activities/workloads/workload-reader.ts'
import { NoderollError } from '../client/noderoll-error.ts'
import { checkReport, findingsOf } from '../core/check/check-report.ts'
import { isReserved, isVirtual } from '../core/check/chosen-nodes.ts'
import { forecastMove, withoutStranded } from '../core/check/move.ts'
import { nextDrain } from '../core/check/next-drain.ts'
import type { CheckReport } from '../core/check/report.ts'
import { coversNamespace } from '../core/check/scope.ts'
import { type TwoDrains, tryBothDrains } from '../core/check/two-drains.ts'
import { matches, rolesIn } from '../core/cluster/drain-roles.ts'
import { type JobRun, runOf } from '../core/drain/job-runs.ts'
import { asReturned, withListedDevices, withVolumes } from '../core/drain/ties.ts'
import { endsWith } from '../core/forecast/deleted-claims.ts'
import { nodesDuring } from '../core/forecast/future-nodes.ts'
import { withHiddenRules } from '../core/forecast/hidden-rules.ts'
import { holdsDiskOfVm } from '../core/forecast/impact.ts'
import { isEvicted, SAME_SIZE } from '../core/forecast/impact-facts.ts'
import { mayKeepPods } from '../core/forecast/kept-pods.ts'
import { withRuns } from '../core/forecast/new-nodes.ts'
import { withNextNeeds } from '../core/forecast/next-needs.ts'
import { freshAmong, whyStarting } from '../core/forecast/starting-nodes.ts'
import { movableWorkloads } from '../core/forecast/surges.ts'
import type { PodRecord } from '../core/model/pods.ts'
import { withoutPauses } from '../core/time/pausable.ts'
import { type Count, countOf } from '../core/workloads/count.ts'
import { WHOLE } from '../core/workloads/past.ts'
import { timingOf } from '../core/workloads/pod-health.ts'
import { ListedPods } from '../core/workloads/pod-lookup.ts'
import { surroundingsOf } from '../core/workloads/surroundings.ts'
import { DEFAULT_POLICY, isFinished, workloadOf } from '../core/workloads/workload.ts'
import type { Deadline } from '../ports/deadline.ts'
import { unlessForbidden } from '../ports/errors.ts'
import { inParallel } from '../ports/in-parallel.ts'
import type { KubernetesApi } from '../providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../providers/kubernetes/cluster.ts'
import { shareEqualParts } from '../providers/kubernetes/pods/shared-parts.ts'
import { drain, toDrainPolicy } from '../spec/drain.ts'
import { Rights } from './rights.ts'
import { type Asked, drainOf, emptyNamespaces, selectedNodes } from './selected-nodes.ts'

const DRY_RUN_SECONDS = 60

export async function readForecast(api: KubernetesApi, asked: Asked, signal: Deadline): Promise<CheckReport> {
  const [rights, given, { to }] = [new Rights(), drainOf(asked), asked]
  const cluster = rights.guard(kubernetesCluster(api))
  const reading: Reading = { connections: { cluster }, attempt: { signal } }
  const [known, { listed, ended }, budgets, found] = await Promise.all([
    rights.read('nodes', () => cluster.nodes(signal), null),
    readPods(reading),
    rights.read('poddisruptionbudgets', () => cluster.budgets(null, signal), []),
    cluster.allWorkloads(signal),
  ])
  if (known === null && to !== undefined)
    throw new NoderollError(
      'refused',
      'cannot forecast a move, because you may not list the nodes; grant the permissions of deploy/read-only.yaml',
    )
  const warnings = [...asked.warnings, ...emptyNamespaces(asked, listed)]
  const workloads = found === 'forbidden' ? [] : found
  const needsVolumes = to !== undefined || listed.some(({ claims }) => claims.length > 0)
  const volumes = needsVolumes ? await rights.read('persistentvolumes', () => cluster.volumes(signal), []) : []
  const nodes = known ?? []
  const runs = await withLastRuns({ ...cluster, budgets: async () => budgets }, listed, signal, [])
  const pods = withHiddenRules(withVolumes(withListedDevices(runs, nodes), volumes), nodes, workloads)

  const [byName, lookup] = [new Map(nodes.map((node) => [node.name, node])), new ListedPods(pods)]
  const wanted =
    (await selectedNodes(api, asked.context, given, known && [...byName.keys()], signal)) ??
    known?.flatMap((node) => (isReserved(node, lookup) ? [] : node.name)) ??
    [...new Set(pods.flatMap(({ nodeName }) => nodeName ?? []))].sort()
  const virtual = new Set(nodes.filter(isVirtual).map(({ name }) => name))
  const isNew = new Set(given.names ? [] : nodes.filter(matches(to)).map(({ name }) => name))
  const names = wanted.filter((name) => !virtual.has(name) && !isNew.has(name))
  // A drain does not repair a node, so the trial must not give pods to it afterwards.
  const working = names.filter((name) => (byName.get(name)?.ready ?? 'ready') === 'ready')
  const drains = new Map(working.map((name) => [name, SAME_SIZE]))

  const policy = { ...toDrainPolicy(drain.parse({})), isUnavoidable: true } as const
  const daemonSets = await existingDaemonSets(reading, pods)
  const read = to === undefined ? [] : await cluster.podTemplates(signal)
  const templates = read && asked.isDryRun ? await admitTemplates(reading, read, DRY_RUN_SECONDS) : read
  const goodRuns = await readGoodRuns(reading, templates, withRuns({}, ended, nodes.filter(matches(to))))
  const reads = { templates: templates ?? [], volumes, goodRuns, isDryRun: asked.isDryRun }
  const fresh = freshAmong(rolesIn(nodes, given).targets, DEFAULT_POLICY.timeoutSeconds, Date.now())
  const starting = whyStarting({ ...reads, drain: given, nodes, pods, policy, workloads: DEFAULT_POLICY }, fresh)
  const selection = { ...given, starting: withoutPauses(starting) }
  const during = to === undefined ? nodes : nodesDuring(selection, nodes)
  const facts = {
    nodes: during,
    pods,
    drains,
    daemonSets,
    budgets,
    policy,
    workloads: DEFAULT_POLICY,
    silentSeconds: 0,
  }
  const movable = movableWorkloads(facts)
  // With `auto`, this would try the rights of a rollout with a dry run.
  const obstacles = await moveObstacles(reading, movable, { ...policy, startFirst: [] })
  if (found === 'forbidden') rights.denied.add('workloads')
  const refused = new Set(workloads.flatMap((one) => (one.getsNoSuccessors ? one.id : [])))
  const deletedClaims = (await readDeletedClaims(reading, pods.filter(endsWith(drains, policy)))) ?? []

  const toTry = asked.isDryRun
    ? pods.filter((pod) => isEvicted(pod, facts) && coversNamespace(asked, pod.namespace))
    : []
  const admissible = toTry.filter((pod) => !refused.has(workloadOf(pod) ?? ''))
  const { denials, successors, ...newPods } = await trySuccessors(reading, admissible, DRY_RUN_SECONDS)
  const { denials: deniedEvictions, ...evictions } = await tryEvictions(reading, toTry, DRY_RUN_SECONDS)

  const all = { ...facts, ...obstacles, pods: withNextNeeds(facts, successors), deletedClaims, denials }
  const trying = tryBothDrains(all, rights.denied, asked.autoscaler && to === undefined)
  let tried = trying.next()
  for (; !tried.done; tried = trying.next()) await nextTurn()
  const chosen = names.flatMap((name) => byName.get(name) ?? [])
  const counts = await readCounts(reading, tried.value, refused, rights)
  if (templates === null) rights.denied.add('cronjobs')
  const now = { ...all, nodes }
  const move = to === undefined ? undefined : forecastMove({ ...selection, to }, now, reads, rights.denied)
  const ofDrains = findingsOf(tried.value, chosen, counts, deniedEvictions)
  const findings = move ? withoutStranded(ofDrains, move) : ofDrains
  const next = chosen.length > 0 && nextDrain(selection, now, { chosen, findings, lookup })
  // The Services only rank the outages, so the report is complete without them.
  const hasOutages = findings.some(({ kind }) => kind === 'outage' || kind === 'pending')
  const services = hasOutages ? await unlessForbidden(cluster.serviceNames(signal), () => null) : null
  const report = checkReport(findings, tried.value, {
    context: asked.context,
    nodes: names,
    virtualNodes: wanted.filter((name) => virtual.has(name)),
    cordonedNodes: nodes.flatMap((node) => (asReturned(node).unschedulable ? node.name : [])),
    ...(asked.isDryRun && { dryRuns: { newPods, evictions } }),
    chosen,
    roles: { services: services ?? [], owned: new Set(workloads.flatMap((one) => (one.hasOwner ? one.id : []))) },
    scope: asked,
    ignored: move?.ignored ?? [],
    warnings,
  })
  return {
    ...report,
    ...(move && { move }),
    ...(next && { nextDrain: { ...next, needsFix: next.needsFix || asked.warnings.length > 0 } }),
  }
}

/** The cache of a rollout would also start a watch. */
async function readPods({ connections, attempt }: Reading): Promise<{ listed: PodRecord[]; ended: JobRun[] }> {
  const [pods, ended]: [PodRecord[], JobRun[]] = [[], []]
  const keep = (pod: PodRecord): void => {
    const run = pod.hasDeviceClaim && runOf(pod)
    if (run) ended.push(run)
    if ((isFinished(pod) && !pod.terminating && pod.finalizers.length === 0) || holdsDiskOfVm(pod)) return
    shareEqualParts(pod, pods.at(-1) ?? pod)
    pods.push(pod)
  }
  await connections.cluster.searchPods({ namespace: null, selector: null, mostPods: Infinity }, keep, attempt.signal)
  return { listed: pods, ended }
}

async function readCounts(
  { connections, attempt }: Reading,
  { noderoll, lookup }: TwoDrains,
  refused: ReadonlySet<string>,
  { denied }: Rights,
): Promise<Count[]> {
  const around = surroundingsOf(noderoll.nodes, timingOf(noderoll.workloads), Date.now())
  const drained = noderoll.pods.filter((pod) => isEvicted(pod, noderoll))
  const counts = await inParallel(mayKeepPods(drained, lookup, refused, around), READS_AT_ONCE, async (id) => {
    const workload = denied.has('workloads') ? 'forbidden' : await connections.cluster.workload(id, attempt.signal)
    if (workload === 'forbidden') denied.add('workloads')
    if (typeof workload === 'string') return []
    return countOf({ id, workload, pods: lookup.of(id), past: { ...WHOLE, before: 'asItIs' } }, around)
  })
  return counts.flat()
}
