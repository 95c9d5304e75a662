import { expect, it } from 'vitest'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { answer } from '../../support/proxy.ts'
import { PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { fewestAvailable, place } from '../../support/rollout/placed-pods.ts'
import { onlyOn, placeDatabase, REBOOT } from '../../support/rollout/tied-pods.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a tied pod', { proxy: true }, (bed) => {
  it('keeps running while a webhook denies the eviction of another tied pod', async () => {
    await bed.startCluster({ workers: 2 })
    await placeDatabase(bed, 'w-1')
    await place(bed, 'broker', { on: ['w-1'], startMs: 0, spec: onlyOn('w-1') })
    const fewest = await fewestAvailable(bed, 'db')
    const message = 'admission webhook "broker.example.com" denied the request: it has the last copy'
    const denial = bed.proxy.on({ path: /broker.*\/eviction/ }, answer(403, { kind: 'Status', code: 403, message }))
    await bed.startWorker()

    const blocked = await bed.roll({ ...REBOOT, nodes: ['w-1'], drain: { timeout: '3s' } })
    expect([outcomeOf(blocked), fewest()], sayEnd(blocked)).toEqual(['DrainBlocked', 1])
    expect(sayEnd(blocked)).toContain('the webhook broker.example.com')

    // An operator acts only on a real request.
    const realRequests = (): number => denial.hits.filter(({ path }) => !path.includes('dryRun')).length
    const before = realRequests()
    const end = bed.roll({ ...REBOOT, nodes: ['w-1'] })
    await waitUntil(() => realRequests() > before, { for: 'the eviction' })
    await bed.kube.api.ok('DELETE', `${PODS}?labelSelector=app%3Dbroker`)
    expect(outcomeOf(await end)).toBe('done')
  })
})
