import { expect, it, onTestFinished } from 'vitest'
import { BUSYBOX_IMAGE, UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { printCrashes } from '../../src/local/crash-logs.ts'
import { tellCrashes } from '../../src/ports/crashes.ts'
import { KUBELET_CLIENT } from '../support/cluster/credentials.ts'
import { PATIENTLY, RealCluster } from '../support/cluster/real-cluster.ts'
import { waitUntil } from '../support/wait.ts'

const POD = '/api/v1/namespaces/default/pods/shop'
const CRASH = {
  workload: 'Deployment default/shop',
  pod: 'default/shop',
  node: 'w-1',
  reason: 'Error',
  container: 'app',
}
const COUNTS_ITS_RUNS = 'echo >>/runs/all; sleep 1; echo "fatal in run $(wc -l </runs/all)"; exit 1'

it('shows the log of the last crash, also just after a repeated one', async () => {
  const cluster = await RealCluster.start(UPGRADE, ['w-1'])
  onTestFinished(() => cluster.close())
  await cluster.kubectl(
    'create',
    'clusterrolebinding',
    'logs',
    '--clusterrole=system:kubelet-api-admin',
    `--user=${KUBELET_CLIENT}`,
  )
  const volumeMounts = [{ name: 'runs', mountPath: '/runs' }]
  const containers = [{ name: 'app', image: BUSYBOX_IMAGE, command: ['sh', '-c', COUNTS_ITS_RUNS], volumeMounts }]
  const spec = { containers, volumes: [{ name: 'runs', emptyDir: {} }] }
  await cluster.createObjects([{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'shop' }, spec }])
  const access = {
    kind: 'kubeconfig',
    path: cluster.kubeconfig,
    context: 'test',
    endpoints: [],
    namespace: '',
  } as const
  const printed = async (): Promise<string> => {
    const texts: string[] = []
    const stop = printCrashes((text) => texts.push(text), true)
    await tellCrashes([CRASH], access).finally(stop)
    return texts.join()
  }
  const isInThirdRun = async (state: string): Promise<boolean> => {
    const [container] = (await cluster.api.ok('GET', POD)).status.containerStatuses ?? []
    return container?.restartCount >= 2 && state in container.state
  }
  const lacksPreviousLog = async (): Promise<boolean> =>
    (await isInThirdRun('terminated')) && (await cluster.kubectl('logs', 'shop', '--previous')).startsWith('unable to')

  await waitUntil(lacksPreviousLog, { for: 'a repeated crash', ...PATIENTLY, timeoutMs: 120_000 })
  const justAfter = await printed()
  const { restartCount } = (await cluster.api.ok('GET', POD)).status.containerStatuses[0]
  const lastLine = `Its log ends with:\n  | fatal in run ${restartCount + 1}`

  expect(justAfter).toContain(lastLine)

  await waitUntil(() => isInThirdRun('waiting'), { for: 'the back-off', ...PATIENTLY })
  expect(await printed()).toContain(lastLine)
})
