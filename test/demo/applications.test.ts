import { afterEach, beforeEach, expect, it } from 'vitest'
import { embeddedApi } from '../../demo/api.ts'
import { ApplicationWatch, isReady, PODS, sayAvailability } from '../../demo/applications.ts'
import { Cleanup } from '../../demo/cleanup.ts'
import { areAllBack, sayOutages } from '../../demo/home/outages.ts'
import { KubeApi } from '../../simulation/kube-api.ts'
import { createWorkloads } from '../../simulation/workloads.ts'
import { waitUntil } from '../support/wait.ts'

let cleanup: Cleanup
let api: KubeApi
let watch: ApplicationWatch
let web: string[]

async function setReady(pods: readonly string[], status: 'True' | 'False'): Promise<void> {
  const body = { status: { phase: 'Running', conditions: [{ type: 'Ready', status }] } }
  for (const pod of pods) await api.ok('PATCH', `${PODS}/${pod}/status`, body)
}

// The cluster has no kubelets, so only the test decides which pod is ready.
beforeEach(async () => {
  cleanup = new Cleanup()
  const { access, stop } = await embeddedApi(await cleanup.folder())
  cleanup.add(stop)
  api = await cleanup.open(async () => new KubeApi(access))
  await createWorkloads({ kubernetes: access })
  await waitUntil(async () => (await api.list(PODS)).length === 13, { for: 'the pods' })
  const pods = (await api.list(PODS)).map(({ metadata }) => metadata.name)
  web = pods.filter((name) => name.startsWith('web-'))
  await setReady(pods, 'True')
  expect((await api.list(PODS)).every(isReady)).toBe(true)
  watch = await cleanup.open(() => ApplicationWatch.start(access))
})
afterEach(() => cleanup.run())

it('an application stays up while one of its pods is ready', async () => {
  await setReady(web.slice(1), 'False')
  await setReady(web, 'True')

  const text = sayAvailability(await watch.availability())
  expect(text).toMatch(/^All 4 applications stayed up/)
  expect(text).toMatch(/shop\/web +1 of 4/)
  expect(text).toMatch(/shop\/orders-db +3 of 3/)
})

it('names an application that was down for a moment, although it has recovered', async () => {
  await setReady(web, 'False')
  await setReady(web, 'True')

  expect(sayAvailability(await watch.availability())).toMatch(/^shop\/web WENT DOWN.*shop\/web +0 of 4/s)
})

it('does not count a ready pod that is being deleted', async () => {
  for (const pod of web) {
    await api.ok('PATCH', `${PODS}/${pod}`, { metadata: { finalizers: ['example.com/hold'] } })
    await api.ok('DELETE', `${PODS}/${pod}`)
  }

  expect(await watch.availability()).toMatchObject({ verdict: 'down' })
})

it('does not claim that the applications stayed up if the watch had to start again', async () => {
  watch.onList(await api.list(PODS))

  expect(sayAvailability(await watch.availability())).toMatch(/^The demo cannot tell/)
  expect(sayOutages(await watch.availability())).toContain('the watch was interrupted (4)')
})

it('accepts an outage in the home cluster only when all pods are back', async () => {
  await setReady(web, 'False')
  await setReady(web.slice(1), 'True')
  const partly = await watch.availability()
  await setReady(web, 'True')
  const fully = await watch.availability()

  expect([areAllBack(partly), areAllBack(fully)]).toEqual([false, true])
  expect(sayOutages(partly)).toContain('NOT BACK with all pods (1): shop/web')
  expect(sayOutages(fully)).toContain('always had a ready pod (3)\n  went down, and came back (1): shop/web')
})
