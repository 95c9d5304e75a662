import { expect, it } from 'vitest'
import { answer } from '../../support/proxy.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { nodesOf } from '../../support/rollout/drain-shell.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { installDriver } from '../../support/rollout/own-driver.ts'
import { place } from '../../support/rollout/placed-pods.ts'

describeRollout('a login that sees too little', { proxy: true }, (bed) => {
  it.each([
    ['one machine with the name of its Node', '', 1],
    ['all machines, which have other names', 'vm-', 0],
  ])('CKS-00 refuses a stored list of machines if the provider hides %s', async (_, prefix, visible) => {
    await bed.startCluster({ workers: 2, displayName: (name) => prefix + name })
    const program = await installDriver(
      bed,
      `if (verb === 'describe' && !id)
        return { machines: (await (await fetch(url + '/clusters/prod/machines')).json()).machines.slice(0, ${visible}) }`,
    )
    await bed.startWorker()
    const select = { machines: [`${prefix}w-1`, `${prefix}w-2`] }
    await bed.roll({ rollout: false, pools: { worker: { select, offering: 'small' } } })

    const end = await bed.roll({
      machines: { provider: 'program', program },
      pools: { worker: { select, offering: 'large' } },
    })

    expect(end).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining('login') })
    expect(stopped(bed)).toEqual([])
  })

  it('gets the status without the right to list static pods', async () => {
    await bed.startCluster({ control: 1, workers: 1 })
    bed.proxy.on(
      ({ path }) => path.startsWith('/api/v1/namespaces/kube-system/pods'),
      () =>
        answer(403, {
          kind: 'Status',
          code: 403,
          reason: 'Forbidden',
          message: 'pods is forbidden: User "viewer" cannot list resource "pods"',
        }),
    )
    await bed.startWorker()

    expect(await (await bed.startType('clusterStatus', bed.target())).result()).toMatchObject({ cluster: 'prod' })
  })

  it('begins no node whose workloads it can no longer read', async () => {
    await bed.startCluster({ workers: 2 })
    await place(bed, 'web', { on: ['w-1'], startMs: 0 })
    await bed.startWorker()
    const message = 'deployments.apps "web" is forbidden: User "noderoll" cannot get resource "deployments"'
    bed.proxy.on({ path: /\/deployments\// }, answer(403, { kind: 'Status', code: 403, reason: 'Forbidden', message }))

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    const rule = expect.stringContaining('resources: [deployments], verbs: [get]')
    expect(end).toMatchObject({ type: 'NotAllowed', message: rule })
    expect(bed.acts()).toEqual([])
    expect(await nodesOf(bed, 'web')).toEqual(['w-1'])
  })
})
