import { chmod } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { drainPermissions } from '../../../src/core/access/permissions.ts'
import type { AuditRecord } from '../../support/kubernetes/audit.ts'
import { cordon } from '../../support/rollout/batch-nodes.ts'
import { BUDGETS, PODS } from '../../support/rollout/batch-pods.ts'
import type { Ended } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import {
  AT_ONCE,
  allowDrain,
  cordonedNodes,
  drainShell,
  drainSpec,
  nodesOf,
} from '../../support/rollout/drain-shell.ts'
import { temporalCli } from '../../support/rollout/local-commands.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { waitUntil } from '../../support/wait.ts'

/** In a smaller cluster, noderoll lists the pods for each fresh read, because that is faster than its watch. */
const MANY_PODS = 501
const IDLE = { schedulerName: 'none', containers: [{ name: 'main', image: 'registry.example/app:1' }] }

function listsAllPods({ userAgent, verb, uri }: AuditRecord): boolean {
  const { pathname, searchParams: query } = new URL(uri, 'https://kubernetes')
  const isNarrowed = query.has('fieldSelector') || /^[^!]/.test(query.get('labelSelector') ?? '')
  const isPage = query.has('continue') || query.get('limit') === '1'
  return userAgent.startsWith('noderoll') && verb === 'list' && pathname === '/api/v1/pods' && !isNarrowed && !isPage
}

/** Each forecast lists the PDBs of all namespaces once. */
function forecasts({ verb, uri }: AuditRecord): boolean {
  return verb === 'list' && uri.startsWith('/apis/policy/v1/poddisruptionbudgets')
}

function changesNode({ resource, verb }: AuditRecord): boolean {
  return resource === 'nodes' && verb === 'patch'
}

describeRollout('the reads of noderoll drain', {}, (bed) => {
  /** Drains w-1. Its Temporal server starts only after the plan has read the cluster, and after `meanwhile`. */
  async function drainAfterPlan(meanwhile?: () => Promise<unknown>): Promise<Ended & { sent: AuditRecord[] }> {
    const [{ audit }, { commands }] = [bed.kube, await drainShell(bed)]
    const waiting = `#!/bin/sh
case "$*" in *--db-filename*) until [ -e "${commands.folder}/may-start" ]; do sleep 0.1; done ;; esac
exec "${await temporalCli()}" "$@"
`
    const TEMPORAL_CLI = await commands.file('waiting-temporal', waiting)
    await chmod(TEMPORAL_CLI, 0o755)
    const start = await audit.mark()
    const drain = commands.start(`drain w-1 ${AT_ONCE}`.split(' '), { TEMPORAL_CLI })
    try {
      const hasRead = async () => (await audit.since(start, ({ uri }) => uri.includes('dryRun'))).length > 0
      await waitUntil(hasRead, { for: 'a plan without a server', timeoutMs: 180_000, everyMs: 200 })
      await meanwhile?.()
    } finally {
      await commands.file('may-start', '')
    }
    const ended = await drain.ended
    await audit.settled()
    return { ...ended, sent: await audit.since(start, ({ userAgent }) => userAgent.split('/')[0] === 'noderoll') }
  }

  it('plans before its server has started, and lists all pods, forecasts and checks its rights once', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })
    for (let at = 0; at < MANY_PODS; at++)
      await bed.kube.api.ok('POST', PODS, { metadata: { name: `idle-${at}` }, spec: IDLE })

    const { code, stderr, sent } = await drainAfterPlan()

    expect([code, await cordonedNodes(bed), await nodesOf(bed, 'web')], stderr).toEqual([0, ['w-1'], ['w-2', 'w-2']])
    const early = sent.slice(0, sent.findIndex(changesNode))
    const reviews = early.filter(({ uri }) => uri.includes('selfsubjectaccessreviews'))
    expect({
      listsOfPods: sent.filter(listsAllPods).length,
      forecasts: sent.filter(forecasts).length,
      dryRuns: early.filter(({ uri }) => uri.includes('dryRun')).length,
      checksOfRights: Math.floor(reviews.length / drainPermissions('any').length),
      listsOfNodes: early.filter(({ resource, verb }) => resource === 'nodes' && verb === 'list').length,
    }).toEqual({ listsOfPods: 1, forecasts: 1, dryRuns: 2, checksOfRights: 1, listsOfNodes: 4 })
  })

  const addBarePod = (name: string, nodeName: string, more: object = {}) =>
    bed.kube.api.ok('POST', PODS, { metadata: { name }, spec: { ...IDLE, nodeName, ...more } })
  const addBudget = (name: string) =>
    bed.kube.api.ok('POST', BUDGETS, {
      metadata: { name },
      spec: { maxUnavailable: 1, selector: { matchLabels: { app: 'web' } } },
    })

  it.each([
    ['a pod without an owner', () => addBarePod('debug', 'w-1'), /default\/debug/],
    ['two PDBs for one pod', () => Promise.all(['one', 'two'].map(addBudget)), /several disruption budgets/],
    ['a cordon of the only other node', () => cordon(bed, 'w-2'), /--accept-pending/],
  ])('refuses %s that has appeared since its plan', async (_, change, reason) => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })

    const { code, stdout, stderr, sent } = await drainAfterPlan(change)

    expect([code, stdout + stderr]).toEqual([3, expect.stringMatching(reason)])
    expect(sent.filter(changesNode)).toEqual([])
  })

  it("a team's worker refuses under the Lease and frees it, and a repeat forecasts once", async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })
    await addBarePod('debug', 'w-1')
    await allowDrain(bed)
    await bed.startWorker()
    const drain = async () => (await bed.start(drainSpec(bed, { names: ['w-1'] }))).result()

    await expect(drain()).rejects.toMatchObject({ cause: { type: 'SettingsRefused' } })
    expect([await cordonedNodes(bed), await bed.leaseHolder()]).toEqual([[], null])

    await bed.kube.api.ok('DELETE', `${PODS}/debug?gracePeriodSeconds=0`)
    const start = await bed.kube.audit.mark()
    expect(await drain()).toMatchObject({ outcome: 'done' })
    await bed.kube.audit.settled()
    expect(await bed.kube.audit.since(start, forecasts)).toHaveLength(1)
  })

  it('refuses after the answer y if the other node has filled up meanwhile', async () => {
    await bed.startCluster({ workers: 2 })
    const spec = { containers: [{ ...IDLE.containers[0], resources: { requests: { cpu: '1500m' } } }] }
    await place(bed, 'web', { on: ['w-1'], startMs: 0, spec })
    const { commands } = await drainShell(bed)
    const screen = commands.screen(['drain', 'w-1', '--ready-timeout', '1m'])
    await screen.shows('[y/N]')

    await addBarePod('newcomer', 'w-2', spec)
    screen.type('y\r')

    await screen.shows('--accept-pending')
    expect([await screen.ended, await cordonedNodes(bed)]).toEqual([3, []])
  })
})
