import { chmod } from 'node:fs/promises'
import { expect, it } from 'vitest'
import type { AuditRecord } from '../../support/kubernetes/audit.ts'
import { PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { AT_ONCE, cordonedNodes, drainShell, nodesOf } from '../../support/rollout/drain-shell.ts'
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

describeRollout('the reads of noderoll drain', {}, (bed) => {
  it('plans before its server has started, and lists all pods only once', async () => {
    const { api, audit } = bed.kube
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })
    for (let at = 0; at < MANY_PODS; at++) await api.ok('POST', PODS, { metadata: { name: `idle-${at}` }, spec: IDLE })
    const { commands } = await drainShell(bed)
    const waiting = `#!/bin/sh
case "$*" in *--db-filename*) until [ -e "${commands.folder}/may-start" ]; do sleep 0.1; done ;; esac
exec "${await temporalCli()}" "$@"
`
    const TEMPORAL_CLI = await commands.file('waiting-temporal', waiting)
    await chmod(TEMPORAL_CLI, 0o755)
    const start = await audit.mark()

    const drain = commands.start(`drain w-1 ${AT_ONCE}`.split(' '), { TEMPORAL_CLI })
    try {
      const hasListed = async () => (await audit.since(start, listsAllPods)).length > 0
      await waitUntil(hasListed, { for: 'a plan without a server', timeoutMs: 180_000, everyMs: 200 })
    } finally {
      await commands.file('may-start', '')
    }
    const { code, stderr } = await drain.ended

    expect([code, await cordonedNodes(bed), await nodesOf(bed, 'web')], stderr).toEqual([0, ['w-1'], ['w-2', 'w-2']])
    await audit.settled()
    expect(await audit.since(start, listsAllPods)).toHaveLength(1)
  })
})
