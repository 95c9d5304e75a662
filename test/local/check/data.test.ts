import { expect, it } from 'vitest'
import { checkText } from '../../../src/cli/output/check-text.ts'
import { checkCluster } from '../../../src/client/index.ts'
import { type FixedApp, fixedCluster, onlyOn } from './fixed-cluster.ts'

const IN_EMPTY_DIR = { mounts: { '/data': { emptyDir: {} } } }
const ON_HOST = { mounts: { '/data': { hostPath: { path: '/srv/data' } } } }
const { nodeAffinity } = onlyOn('kubernetes.io/hostname', 'a') as { nodeAffinity: { required: object } }
const PINNED = { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: nodeAffinity.required } } }

it.each<[string, string, Omit<FixedApp, 'on'>, string]>([
  ['a workload in kube-system', 'kube-system/store', IN_EMPTY_DIR, 'emptyDirErased'],
  ['a hostPath in kube-system', 'kube-system/store', ON_HOST, 'dataLeftBehind'],
  [
    'a pod that an operator ties to its node',
    'shop/store',
    { ...IN_EMPTY_DIR, owner: 'Store', spec: PINNED },
    'emptyDirErased',
  ],
  [
    'a negative priority',
    'shop/store',
    { ...IN_EMPTY_DIR, spec: { priorityClassName: 'placeholder' } },
    'emptyDirErased',
  ],
  ['a deleted claim in kube-system', 'kube-system/store', { mounts: { '/files': 'disk' } }, 'claimDeleted'],
])('never plays lost data down, also for %s', async (_, name, app, code) => {
  const claims = { 'kube-system/disk': { isDeleted: true } } as const
  const kubeconfig = await fixedCluster({ nodes: { a: {}, b: {} }, apps: { [name]: { on: ['a'], ...app } }, claims })

  const report = await checkCluster({ kubeconfig, nodes: ['a'] })

  expect(report.findings.filter(({ kind }) => kind === 'data')).toMatchObject([
    { code, priority: 'high', remedy: expect.not.stringMatching(/^Nothing/) },
  ])
  expect(checkText(report, false, [])).toMatch(new RegExp(`Loses data.*\\n {2}(?!Probably).*\\n {4}${name}`))
})

it.each([
  ['doubts a move that leaves the files of a DaemonSet on the old nodes', ON_HOST, ['doubt dataOnOldNodes']],
  ['has no doubt about a DaemonSet without files', {}, []],
])('%s', async (_, files, expected) => {
  const nodes = { a: { labels: { pool: 'old' } }, x: { labels: { pool: 'new' } } }
  const kubeconfig = await fixedCluster({ nodes, apps: { store: { on: ['a', 'x'], kind: 'DaemonSet', ...files } } })

  const { move } = await checkCluster({ kubeconfig, selector: 'pool=old', to: 'pool=new' })

  expect(move?.findings.map(({ level, code }) => `${level} ${code}`)).toEqual(expected)
})
