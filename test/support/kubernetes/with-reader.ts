import { readFile } from 'node:fs/promises'
import { parseAllDocuments } from 'yaml'
import { type EmbeddedKubernetes, startEmbeddedKubernetes } from '../../../simulation/kubernetes/embedded-kubernetes.ts'

export const READER = 'system:serviceaccount:kube-system:noderoll-read-only'

/** Starts an embedded Kubernetes whose user `READER` has the rights of deploy/read-only.yaml. */
export async function startWithReader(): Promise<EmbeddedKubernetes> {
  const objects = parseAllDocuments(await readFile(new URL('../../../deploy/read-only.yaml', import.meta.url), 'utf8'))
    .map((one) => one.toJS())
    .filter(({ kind }) => kind !== 'ServiceAccount')
  return startEmbeddedKubernetes({ users: [{ name: READER }], objects })
}
