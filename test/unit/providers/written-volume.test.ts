import { expect, it } from 'vitest'
import { podRecord, readPod } from '../../../src/providers/kubernetes/pods/pod-record.ts'

const CLAIM = { persistentVolumeClaim: { claimName: 'files' } }
const NFS = { nfs: { server: 'files.example', path: '/' } }
const mounting = (readOnly?: boolean) => [
  { name: 'main', volumeMounts: [{ name: 'data', mountPath: '/data', readOnly }] },
]

it.each<[string, object, object, string | undefined]>([
  ['a claim', CLAIM, {}, 'claim files'],
  ['NFS in its spec', NFS, {}, 'nfs volume data'],
  ['a folder of the host', { hostPath: { path: '/mnt/nas' } }, {}, 'hostPath volume data'],
  ['an inline CSI volume', { csi: { driver: 'smb.csi.k8s.io' } }, {}, 'csi volume data'],
  ['a block device', CLAIM, { containers: [{ volumeDevices: [{ name: 'data' }] }] }, 'claim files'],
  ['a writing init container', NFS, { containers: mounting(true), initContainers: mounting() }, 'nfs volume data'],
  ['a read-only mount', CLAIM, { containers: mounting(true) }, undefined],
  ['a read-only claim', { persistentVolumeClaim: { claimName: 'files', readOnly: true } }, {}, undefined],
  ['a store of secrets', { csi: { driver: 'secrets-store.csi.k8s.io', readOnly: true } }, {}, undefined],
  ['an emptyDir', { emptyDir: {} }, {}, undefined],
  ['an ephemeral claim', { ephemeral: { volumeClaimTemplate: {} } }, {}, undefined],
  ['a ConfigMap', { configMap: { name: 'settings' } }, {}, undefined],
  ['a token', { projected: { sources: [] } }, {}, undefined],
])('the lasting volume to which a pod writes, with %s', (_, source, more, expected) => {
  const spec = { volumes: [{ name: 'data', ...source }], containers: mounting(), ...more }

  expect(podRecord(readPod({ metadata: { name: 'pod' }, spec }), 0).writesTo).toBe(expected)
})
