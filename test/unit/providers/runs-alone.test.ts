import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import type { PodCache } from '../../../src/providers/kubernetes/pods/pod-cache.ts'
import { kubernetesWorkloads } from '../../../src/providers/kubernetes/workloads.ts'
import { deadline } from '../../support/deadline.ts'
import { json, standIn, writeKubeconfig } from '../../support/kubernetes/stand-in.ts'

it.each([
  ['Recreate', 1, true],
  ['Recreate', 3, undefined],
  ['RollingUpdate', 1, undefined],
])('says whether a Deployment with %s and %i replicas must run alone', async (type, replicas, runsAlone) => {
  const spec = { replicas, strategy: { type }, selector: {}, template: {} }
  const server = await standIn((_, outgoing) => json(outgoing, { metadata: { name: 'web' }, spec }))
  await using folder = await mkdtempDisposable(join(tmpdir(), 'noderoll-alone-'))
  const api = new KubernetesApi(await writeKubeconfig(folder.path, { server: server.url }))
  onTestFinished(() => api.close().then(server.stop))

  const found = await kubernetesWorkloads(api, {} as PodCache).workload('Deployment shop/web', deadline())

  expect([Object(found).wanted, Object(found).runsAlone]).toEqual([replicas, runsAlone])
})
