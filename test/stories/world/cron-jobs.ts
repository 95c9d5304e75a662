// The controllers of CronJobs and Jobs, and the kubelets' part in their pods.

import { isFinished, PODS, type Pod } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { ApiObject } from '../../../simulation/kubernetes/objects/api-object.ts'
import { later, seconds } from '../virtual/clock.ts'
import type { World } from './world.ts'

const JOB_NAME = 'batch.kubernetes.io/job-name'
const PATH = '/apis/batch/v1/namespaces/default'
const RUN_MS = 15_000
const KEPT_MS = 2_000

export interface CronJob {
  readonly name: string
  readonly pool?: string
  readonly image?: string
  /** Its template has no requests. */
  readonly limits?: Readonly<Record<string, string>>
  /** The time between two runs. Default: it does not run within the story. */
  readonly every?: number
  /** Each run with this number, or a multiple, fails on any node. */
  readonly failsEvery?: number | undefined
}

export function isOfJob({ metadata }: ApiObject): boolean {
  return metadata.labels?.[JOB_NAME] !== undefined
}

/** Each pod goes soon after its end, as with `ttlSecondsAfterFinished`. So only a watch can see how it has fared. */
export async function runCronJob(
  world: World,
  { name, pool, image = name, limits, every, failsEvery }: CronJob,
): Promise<void> {
  const { api, store, faults } = world
  const spec = {
    containers: [{ name, image, resources: limits && { limits } }],
    nodeSelector: pool && { pool },
    restartPolicy: 'Never',
  }
  await api.call('POST', `${PATH}/cronjobs`, {
    metadata: { name },
    spec: { jobTemplate: { spec: { template: { spec } } } },
  })
  let runs = 0

  const end = (job: string, isFlaky: boolean): void => {
    const pod = store.find(PODS, 'default', job)
    const machine = world.machines.get(pod?.spec.nodeName ?? '')
    if (pod && machine?.isUp) {
      const isBroken = faults.breaksJob(name, machine)
      faults.hasChangeShown ||= isBroken
      report(pod, isBroken || isFlaky ? 'Failed' : 'Succeeded')
    }
    later(async () => {
      const left = store.find(PODS, 'default', job)
      if (left) store.remove(PODS, left)
      await api.call('DELETE', `${PATH}/jobs/${job}`)
    }, KEPT_MS)
  }
  const report = (pod: Pod, phase: Pod['status']['phase']): void => {
    if (isFinished(pod)) return
    store.put(PODS, { ...pod, status: { ...pod.status, phase } })
    world.trace(`    ${pod.metadata.name} on ${pod.spec.nodeName}: ${phase}`)
  }
  const begin = async (): Promise<void> => {
    const [job, number] = [`${name}-${29_000_000 + Math.floor(seconds() / 60)}`, ++runs]
    const { body } = await api.call('POST', `${PATH}/jobs`, { metadata: { name: job }, spec: { template: { spec } } })
    const owner = { apiVersion: 'batch/v1', kind: 'Job', name: job, uid: body.metadata.uid, controller: true }
    const metadata = { name: job, labels: { [JOB_NAME]: job }, ownerReferences: [owner] }
    await api.call('POST', '/api/v1/namespaces/default/pods', { metadata, spec })
    later(() => end(job, number % (failsEvery ?? Infinity) === 0), RUN_MS)
  }
  if (every) later(begin, every * 1000, every * 1000)
}
