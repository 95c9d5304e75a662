import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { checkCluster } from '../../src/client/index.ts'
import { addNode, grantNoderoll, NODES } from '../support/kubernetes/bed.ts'
import { type ControlPlane, startControlPlane } from '../support/kubernetes/control-plane.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { AT_ONCE, allowDrain, drainShell, drainSpec, startTwoPools } from '../support/rollout/drain-shell.ts'
import { waitUntil } from '../support/wait.ts'

const CLASSES = '/apis/node.k8s.io/v1/runtimeclasses'
const RBAC = 'rbac.authorization.k8s.io'
const GPU = 'nvidia.com/gpu'
const MAIN = { name: 'main', image: 'registry.example/app:1' }

function cronJob(name: string, spec: object): object {
  const template = { spec: { restartPolicy: 'Never', containers: [MAIN], ...spec } }
  return { metadata: { name }, spec: { schedule: '0 0 29 2 *', jobTemplate: { spec: { template } } } }
}

describe('the next pod of a template, on an API server with the admission plugins of GKE and AKS', () => {
  const ON_GPU = { containers: [{ ...MAIN, resources: { limits: { [GPU]: 1 } } }] }
  const TOLERATES = { tolerations: [{ key: GPU, operator: 'Exists' }] }
  const RUNTIMES = {
    'for-old': { scheduling: { ...TOLERATES, nodeSelector: { pool: 'old' } } },
    heavy: { scheduling: TOLERATES, overhead: { podFixed: { cpu: '6' } } },
    light: { scheduling: TOLERATES, overhead: { podFixed: { cpu: '1' } } },
  }
  const NAMESPACES = { pinned: 'pool=old', free: 'zone=a', large: '', small: '' }
  const DEFAULT_CPUS = { large: '6', small: '1' }
  let plane: ControlPlane

  beforeAll(async () => {
    plane = await startControlPlane({
      ...{ controllerManager: false, scheduler: false, users: ['noderoll', 'older'] },
      apiServerArgs: ['--enable-admission-plugins=ExtendedResourceToleration,PodNodeSelector'],
    })
    const { api } = plane
    await grantNoderoll(plane)
    const { rules } = await api.ok('GET', `/apis/${RBAC}/v1/clusterroles/noderoll`)
    const metadata = { name: 'older' }
    const older = rules.filter((rule: object) => !JSON.stringify(rule).includes('runtimeclasses'))
    await api.ok('POST', `/apis/${RBAC}/v1/clusterroles`, { metadata, rules: older })
    await api.ok('POST', `/apis/${RBAC}/v1/clusterrolebindings`, {
      ...{ metadata, roleRef: { apiGroup: RBAC, kind: 'ClusterRole', ...metadata } },
      subjects: [{ apiGroup: RBAC, kind: 'User', ...metadata }],
    })
    for (const [pool, cpu] of Object.entries({ old: '8', new: '4' })) {
      await addNode(api, pool)
      const spec = { taints: [{ key: GPU, value: 'present', effect: 'NoSchedule' }] }
      await api.ok('PATCH', `${NODES}/${pool}`, { metadata: { labels: { pool } }, spec })
      const capacity = { cpu, memory: '8Gi', pods: '110', [GPU]: '1' }
      await api.ok('PATCH', `${NODES}/${pool}/status`, { status: { capacity, allocatable: capacity } })
    }
    const addCronJob = (namespace: string, name: string, spec: object) =>
      api.ok('POST', `/apis/batch/v1/namespaces/${namespace}/cronjobs`, cronJob(name, spec))
    await addCronJob('default', 'on-gpu', ON_GPU)
    for (const [name, fields] of Object.entries(RUNTIMES)) {
      await api.ok('POST', CLASSES, { metadata: { name }, handler: 'runsc', ...fields })
      await addCronJob('default', name, { runtimeClassName: name })
    }
    for (const [name, selector] of Object.entries(NAMESPACES)) {
      const annotations = { 'scheduler.alpha.kubernetes.io/node-selector': selector }
      await api.ok('POST', '/api/v1/namespaces', { metadata: { name, annotations } })
      await addCronJob(name, 'job', TOLERATES)
    }
    for (const [name, cpu] of Object.entries(DEFAULT_CPUS)) {
      const spec = { limits: [{ type: 'Container', defaultRequest: { cpu } }] }
      await api.ok('POST', `/api/v1/namespaces/${name}/limitranges`, { metadata: { name }, spec })
    }
    const volumeMounts = [{ name: 'data', mountPath: '/data' }]
    const labels = { app: 'db' }
    await api.ok('POST', '/apis/apps/v1/namespaces/pinned/statefulsets', {
      metadata: { name: 'db' },
      spec: {
        ...{ replicas: 0, selector: { matchLabels: labels } },
        template: { metadata: { labels }, spec: { ...TOLERATES, containers: [{ ...MAIN, volumeMounts }] } },
        volumeClaimTemplates: [
          {
            metadata: { name: 'data' },
            spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: 1 } } },
          },
        ],
      },
    })
    const login = plane.apiOf('older')
    await waitUntil(async () => (await login.call('GET', NODES)).status === 200, { for: 'the role' })
    login.close()
  })
  afterAll(() => plane?.stop())

  const OF_CLASS = ['default/for-old', 'default/heavy']
  const SOME = expect.arrayContaining(['free/job'])
  it.each<[string, string, boolean, Record<string, string[]>]>([
    ['a dry run shows all', 'admin', true, { selectsOldNodes: [...OF_CLASS, 'large/job', 'pinned/db', 'pinned/job'] }],
    ['reads show the RuntimeClass', 'admin', false, { selectsOldNodes: OF_CLASS }],
    [
      'so does a role that may create no pod',
      'noderoll',
      true,
      { selectsOldNodes: OF_CLASS, admissionUnchecked: SOME },
    ],
    [
      'an unread RuntimeClass is a doubt',
      'older',
      true,
      { unchecked: [...OF_CLASS, 'default/light'], admissionUnchecked: SOME },
    ],
  ])('%s', async (_, user, isDryRun, expected) => {
    const kubeconfig = await plane.kubeconfigFile(user)

    const { move } = await checkCluster({
      ...{ kubeconfig, selector: 'pool=old', to: 'pool=new' },
      ...(isDryRun && { dryRun: 'server' }),
    })

    const named = move?.findings.map(({ code, reason }) => [code, reason.match(/(?<= )[a-z]+\/[a-z-]+/g)?.sort()])
    expect(Object.fromEntries(named ?? [])).toEqual(expected)
    expect(await plane.api.list('/api/v1/pods')).toEqual([])
  })
})

describeRollout('a move beside CronJobs with a RuntimeClass', {}, (bed) => {
  it('keeps the old nodes for the one that needs them, and says if no dry run has checked the other', async () => {
    const { api } = bed.kube
    await startTwoPools(bed, { sandbox: 'yes' })
    onTestFinished(async () => void (await api.ok('DELETE', CLASSES)))
    for (const [name, nodeSelector] of Object.entries({ tied: { pool: 'old' }, twin: { sandbox: 'yes' } })) {
      await api.ok('POST', CLASSES, { metadata: { name }, handler: 'runsc', scheduling: { nodeSelector } })
      await api.ok('POST', '/apis/batch/v1/namespaces/default/cronjobs', cronJob(name, { runtimeClassName: name }))
    }
    const [shell] = await Promise.all([drainShell(bed), bed.startWorker(), allowDrain(bed)])
    const untested = { verify: { testPod: false } }
    await shell.commands.file('untested.json', untested)

    const spec = { ...drainSpec(bed, { selector: 'pool=old', to: 'pool=new', soak: '1s' }), ...untested }
    const ofWorker = Object(await bed.endOf(await bed.start(spec))).result.drain
    const { code, text } = await shell.run(
      `drain -l pool=old --to pool=new --soak 0 --ignore default/tied -f untested.json ${AT_ONCE}`,
    )

    expect(ofWorker.doubts).toMatchObject([{ code: 'selectsOldNodes', names: ['default/tied'] }])
    expect(ofWorker.untested.join()).toMatch(/no dry run .*default\/twin/)
    expect([code, text]).toEqual([0, expect.not.stringContaining('no dry run')])
  })
})
