import { expect, it, onTestFinished, vi } from 'vitest'
import { NoderollClient } from '../../../src/client/index.ts'
import { LARGEST_BATCH } from '../../../src/core/pools/budget.ts'
import { inParallel } from '../../../src/ports/in-parallel.ts'
import { SshMachines } from '../../../src/providers/ssh/machines.ts'
import { SshClient } from '../../../src/providers/ssh/ssh-client.ts'
import { CHECK, EFFECT, START, STATE } from '../../../src/providers/ssh/tasks/scripts.ts'
import { aMachine, onHost } from '../../support/builders.ts'
import { NODES } from '../../support/rollout/bare-nodes.ts'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { startTemporal } from '../../support/temporal/temporal.ts'
import { waitUntil } from '../../support/wait.ts'

const NAMES = Array.from({ length: 1_000 }, (_, index) => `w-${index + 1}`)
const PACKAGES = Array.from({ length: 300 }, (_, index) => `libexample-common-${index}`)
const ROLLED = 3
/** Temporal warns at this size of a payload, and refuses 2 MiB. It ends a workflow at 50 MiB of history. */
const PAYLOAD_BYTES = 512 * 1024
const HISTORY_BYTES = 50 * 1024 * 1024
/** A run starts no node after 8 MB or 10,000 events, and reserves 90 events for each node in progress. */
const LAST_START_BYTES = 8_000_000
const MOST_IN_PROGRESS = 10_000 / 90 + LARGEST_BATCH

/** One computer cannot run 1,000 hosts. So this gives their answers, with other old versions on each host. */
function answerForHosts(bootIds: ReadonlyMap<string, string>): void {
  const machines = NAMES.map((name) =>
    aMachine(name, {
      id: `worker/${name}`,
      providerId: null,
      host: onHost({ address: name, bootId: bootIds.get(name) ?? '' }),
    }),
  )
  for (const name of ['NODEROLL_SSH_KNOWN_HOSTS', 'NODEROLL_SSH_KEY_FILE']) vi.stubEnv(name, '/dev/null')
  const started = new Set<string>()
  vi.spyOn(SshMachines.prototype, 'list').mockResolvedValue({ machines, groups: [] })
  vi.spyOn(SshMachines.prototype, 'get').mockImplementation(async (id) => machines.find((one) => one.id === id) ?? null)
  vi.spyOn(SshClient.prototype, 'run').mockImplementation(async ({ name }, script, [, , run = '']) => {
    const [from, to] = [`1:2.36.1-9+deb12u1~${name}`, '1:2.36.1-9+deb12u2']
    const each = (line: (one: string) => string): string => PACKAGES.map(line).join('\n')
    const program = `${name} ${run.split('-')[0]}`
    if (script === START) started.add(program)
    if (script === STATE) return started.has(program) || run.startsWith('prepare') ? 'ended 0 boot' : 'notStarted'
    if (script === EFFECT)
      return `-kernel 1\n+kernel 1\n-listed\n+listed\n${each((one) => `-package ${one} ${from}\n+package ${one} ${to}`)}`
    if (script !== CHECK) return ''
    if (started.has(`${name} apply`)) return 'exit 0\nsaid current\n'
    return `exit 0\nsaid outdated: 300 updates: ${`${from} → ${to}, `.repeat(4)}\n${each((one) => `noderoll-update: ${one} ${from} ${to}`)}`
  })
}

function payloadSizesIn(value: unknown): number[] {
  if (value instanceof Uint8Array) return [value.length]
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(payloadSizesIn) : []
}

it('a patch of 1,000 hosts with 300 updates each stays within the limits of Temporal', {
  timeout: 400_000,
}, async () => {
  const temporal = await startTemporal({ suggestContinueAsNew: 100 })
  const bed = await RolloutBed.open({ temporal })
  onTestFinished(async () => {
    await bed.clean()
    await bed.close()
    await temporal.stop()
    vi.restoreAllMocks()
    vi.unstubAllEnvs()
  })
  await bed.startCluster({ workers: ROLLED, kubelets: { leaseRenewMs: 300 } })
  const { status } = await bed.node('w-1')
  await inParallel(NAMES.slice(ROLLED), 20, (name) => {
    const nodeInfo = { ...status.nodeInfo, bootID: crypto.randomUUID(), systemUUID: '', machineID: '' }
    return bed.kube.api.ok('POST', NODES, { metadata: { name }, status: { ...status, addresses: [], nodeInfo } })
  })
  answerForHosts(new Map((await bed.nodes()).map((node) => [node.metadata.name, node.status.nodeInfo?.bootID ?? ''])))
  await bed.startWorker()
  const noderoll = new NoderollClient({ client: bed.client, taskQueue: bed.taskQueue })
  const spec = bed.spec({
    machines: { provider: 'ssh', nodes: NAMES },
    task: { name: 'patch', reboot: 'never' },
    stages: [{ nodes: ROLLED }, { approval: true }],
  })

  const planning = await bed.startType('planRollout', spec)
  expect(await planning.result()).toMatchObject({ nodeCount: 1_000, refusals: [] })
  const handle = await bed.start(spec)
  const rollout = noderoll.rollout('prod')
  const isOver = async () => {
    const { hold, phase } = await rollout.progress()
    return hold?.kind === 'approval' || phase === 'ended'
  }
  await waitUntil(isOver, { for: 'the end of the first stage', timeoutMs: 300_000 })
  await rollout.cancel().catch(() => undefined)
  await rollout.result()

  const { nodes, otherNodes, runIds } = await rollout.report()
  expect(nodes.map(({ packages }) => packages?.length)).toEqual([300, 300, 300])
  expect(otherNodes).toMatchObject([{ group: 'outOfDate', names: NAMES.slice(ROLLED) }])
  expect(runIds.length).toBeGreaterThan(1)
  const runs = runIds.map((runId) => bed.client.workflow.getHandle(handle.workflowId, runId))
  const histories = await Promise.all([planning, ...runs].map((run) => run.fetchHistory()))
  const carried = histories.flatMap(
    ({ events }) => events?.at(-1)?.workflowExecutionContinuedAsNewEventAttributes?.input?.payloads ?? [],
  )
  expect(Math.max(...payloadSizesIn(histories))).toBeLessThan(PAYLOAD_BYTES)
  expect(carried.map(({ data }) => Buffer.from(data ?? [])).join()).not.toContain(PACKAGES[150])
  const ofNodes = histories.flatMap(({ events }) => {
    const own = (events ?? []).filter((event) =>
      Buffer.from(event.activityTaskScheduledEventAttributes?.input?.payloads?.[0]?.data ?? []).includes('"token"'),
    )
    const ids = own.map(({ eventId }) => String(eventId))
    return [
      own,
      events?.filter((event) => ids.includes(String(event.activityTaskCompletedEventAttributes?.scheduledEventId))),
    ]
  })
  const bytesOfNode = payloadSizesIn(ofNodes).reduce((sum, bytes) => sum + bytes) / ROLLED
  expect(LAST_START_BYTES + MOST_IN_PROGRESS * bytesOfNode).toBeLessThan(HISTORY_BYTES)
})
