import { type Api, type Operator, podsIn } from '../../test/support/operators/operator.ts'
import { QUICK_STOP } from './create-app.ts'

const [namespace, name] = ['selfhosted', 'backup']
const JOBS = `/apis/batch/v1/namespaces/${namespace}/jobs`
const TEMPLATE = {
  metadata: { labels: { 'job-name': name }, annotations: QUICK_STOP },
  spec: { restartPolicy: 'Never', containers: [{ name, image: 'registry.example/backup:1' }] },
}

/** Runs a Job that never finishes, and replaces its evicted pod. The embedded Kubernetes has no controller for Jobs. */
export class BackupJob implements Operator {
  #uid: string | undefined
  #pods = 0

  async reconcile(api: Api): Promise<void> {
    this.#uid ??= (await api.call('POST', JOBS, { metadata: { name }, spec: { template: TEMPLATE } })).body.metadata.uid
    if ((await api.list(JOBS)).length === 0) return
    const pods = await api.list(`${podsIn(namespace)}?labelSelector=job-name=${name}`)
    if (pods.some(({ metadata }) => !metadata.deletionTimestamp)) return
    const owner = { apiVersion: 'batch/v1', kind: 'Job', name, uid: this.#uid, controller: true }
    const metadata = { ...TEMPLATE.metadata, name: `${name}-${++this.#pods}`, ownerReferences: [owner] }
    await api.call('POST', podsIn(namespace), { ...TEMPLATE, metadata })
  }
}
