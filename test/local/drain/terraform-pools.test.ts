import { expect, it } from 'vitest'
import { labelNodes, patchNode } from '../../support/rollout/batch-nodes.ts'
import { addBarePod, PODS } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { cordonedNodes, nodesOf } from '../../support/rollout/drain-shell.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { startPoolBed } from '../../support/terraform/pool-bed.ts'

const ended = (code: number, pools: string[], words: RegExp) => ({ code, pools, text: expect.stringMatching(words) })

describeRollout('a later apply of the Terraform module', {}, (bed) => {
  const unlabel = (node: string) => patchNode(bed, node, { metadata: { labels: { role: null } } })

  it('empties the nodes without the label too, and the pool of a failed apply', async () => {
    const { apply } = await startPoolBed(bed)
    expect(await apply('blue')).toEqual(ended(0, ['blue'], /nothing to move: no node is older than the module/))
    await unlabel('blue-2')
    await place(bed, 'web', { on: ['blue-2'], startMs: 0 })
    await addBarePod(bed.kube.api, 'debug', 'blue-2')

    expect(await apply('green')).toEqual(ended(1, ['blue', 'green'], /default\/debug.*apply again\..*"options"\. $/))
    await bed.kube.api.ok('DELETE', `${PODS}/debug`)
    await place(bed, 'cart', { on: ['green-1'], startMs: 0 })

    expect(await apply('red')).toEqual(ended(0, ['red'], /from 4 nodes of pool in \(blue,green\)/))
    expect([...(await nodesOf(bed, 'web')), ...(await nodesOf(bed, 'cart'))].join()).toMatch(/^red-\d,red-\d$/)
  })

  it('knows the old pool without its label, and asks if a further pool has got that', async () => {
    const { applyAll } = await startPoolBed(bed, { spot: null })
    const apply = (name: string, move = {}) => applyAll({ pool: { name, move }, spot: { name: 'spot' } })
    await apply('blue')
    await place(bed, 'web', { on: ['blue-1'], startMs: 0 })
    await Promise.all(['blue-1', 'blue-2'].map(unlabel))
    const all = ['blue', 'green', 'spot']

    await labelNodes(bed, ['spot-1'], { role: 'web' })
    expect(await apply('green')).toEqual(ended(1, all, /role=web also matches spot.*will empty blue/))
    expect(await cordonedNodes(bed)).toEqual([])

    expect(await apply('green', { replaces: { green: [] } })).toEqual(ended(0, ['green', 'spot'], /no fault/))
    expect([await cordonedNodes(bed), (await nodesOf(bed, 'web')).join()]).toEqual([
      [],
      expect.stringMatching(/^(green|spot)-/),
    ])
  })

  it('has nothing to move for the same pool, or after a pool without nodes', async () => {
    const { apply } = await startPoolBed(bed)
    await apply('blue')
    const again = '-replace=module.move.terraform_data.move'

    expect(await apply('blue', {}, again)).toEqual(ended(0, ['blue'], /nothing to move: the pool is still blue/))
    for (const node of ['blue-1', 'blue-2']) await bed.kube.api.ok('DELETE', `/api/v1/nodes/${node}`)
    expect(await apply('green')).toEqual(ended(0, ['green'], /nothing to move: pool=blue has no node/))
  })

  it('replaces three pools at once, and says what to add to the options after a doubt', async () => {
    const keys = ['web', 'db', 'batch']
    const { applyAll } = await startPoolBed(
      bed,
      Object.fromEntries(keys.flatMap((key) => [1, 2].map((at) => [`${key}${at}`, key]))),
    )
    const apply = (at: number, more: string[] = []) => {
      const options = ['--ready-timeout', '1m', ...more]
      return applyAll(
        Object.fromEntries(keys.map((key) => [key, { name: `${key}${at}`, move: { nodes: `role=${key}`, options } }])),
      )
    }
    expect(await apply(1)).toMatchObject({ code: 0 })
    for (const key of keys) await place(bed, key, { on: [`${key}1-1`], startMs: 0 })
    const containers = [{ name: 'main', image: 'registry.example/app:1' }]
    const labels = { app: 'agent' }
    await bed.kube.api.ok('POST', '/apis/apps/v1/namespaces/default/daemonsets', {
      metadata: { name: 'agent' },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers, nodeSelector: { pool: 'batch1' } } },
      },
    })

    const advice = /^(?!.*noderoll drain -l pool=batch1).*add "--ignore", "default\/agent" to options, and apply again/
    expect(await apply(2)).toEqual(ended(1, ['batch1', 'batch2', 'db2', 'web2'], advice))
    expect(await apply(2, ['--ignore', 'default/agent'])).toEqual(ended(0, ['batch2', 'db2', 'web2'], /no fault/))
    for (const key of keys) expect(await nodesOf(bed, key)).toEqual([expect.stringMatching(/^[a-z]+2-/)])
  })
})
