import { expect, it } from 'vitest'
import { sayEnd } from '../support/open-change/ends.ts'
import { PODS, podsOf } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { allowDrain, drainSpec, startTwoPools } from '../support/rollout/drain-shell.ts'
import { serving } from '../support/rollout/workloads.ts'
import { waitUntil } from '../support/wait.ts'

const BATCH = '/apis/batch/v1/namespaces/default'
const SPEC = {
  restartPolicy: 'Never',
  nodeName: 'w-3',
  containers: [{ name: 'main', image: 'registry.example/app:1' }],
}
const JOB = { backoffLimit: 0, template: { metadata: { labels: { app: 'job' } }, spec: SPEC } }

describeRollout('a job that has failed on the new nodes, and whose pod is gone', {}, (bed) => {
  async function doubtsOfMove(): Promise<string[]> {
    const spec = { ...drainSpec(bed, { selector: 'pool=old', to: 'pool=new', soak: '1s' }), verify: { testPod: false } }
    const end = await bed.endOf(await bed.start(spec))
    const { doubts } = Object(end).result?.drain ?? {}
    expect(doubts, sayEnd(end)).toBeDefined()
    return doubts.flatMap(({ names }: { names: string[] }) => names)
  }

  /** Returns the name of its pod. */
  async function run(name: string, phase: string, ownerReferences: object[] = []): Promise<string> {
    const { api } = bed.kube
    await api.ok('POST', `${BATCH}/jobs`, { metadata: { name, ownerReferences }, spec: JOB })
    const pod = await waitUntil(async () => (await serving(api, 'job'))[0], { for: 'the job' })
    await api.ok('PATCH', `${PODS}/${pod.metadata.name}/status`, { status: { phase } })
    const hasEnded = async () => (await api.ok('GET', `${BATCH}/jobs/${name}`)).status.conditions?.length > 1
    await waitUntil(hasEnded, { for: 'the end of the job' })
    return pod.metadata.name
  }

  async function failOnce(name: string, ownerReferences?: object[]): Promise<string[]> {
    const pod = await run(name, 'Failed', ownerReferences)
    const doubts = await doubtsOfMove()
    await bed.kube.api.ok('DELETE', `${PODS}/${pod}`)
    await waitUntil(async () => (await podsOf(bed.kube.api, 'job')).length === 0, { for: 'the end of the pod' })
    return doubts
  }

  async function start(): Promise<void> {
    await startTwoPools(bed)
    await Promise.all([bed.startWorker(), allowDrain(bed)])
  }

  it('is a doubt of the next move too, until the Job is deleted', async () => {
    await start()

    expect([await failOnce('migrate'), await doubtsOfMove()]).toEqual([['default/migrate'], ['default/migrate']])
    await bed.kube.api.ok('DELETE', `${BATCH}/jobs/migrate`)
    expect(await doubtsOfMove()).toEqual([])
  })

  it('is no doubt after a good run that a person has started from its CronJob', async () => {
    await start()
    const spec = { schedule: '0 0 1 1 *', suspend: true, jobTemplate: { spec: JOB } }
    const { metadata } = await bed.kube.api.ok('POST', `${BATCH}/cronjobs`, { metadata: { name: 'report' }, spec })
    const owners = [{ apiVersion: 'batch/v1', kind: 'CronJob', name: 'report', uid: metadata.uid, controller: true }]

    expect([await failOnce('first-try', owners), await doubtsOfMove()]).toEqual([
      ['default/report'],
      ['default/report'],
    ])
    await run('second-try', 'Succeeded', owners)
    expect(await doubtsOfMove()).toEqual([])
  })
})
