// Builds the pod of a described workload, as the API server would return it.

import type { Volume, Workload } from './installations.ts'

export const NODE = 'w-1'
export const HOSTNAME = 'kubernetes.io/hostname'

const HASH = '5d8f7c9b64'

/** `id` is `namespace/name`. The pod runs on `NODE`, and is Ready. */
export function podOf(id: string, workload: Workload): object {
  const [namespace, name = ''] = id.split('/')
  const { owner, labels, annotations, readinessGate, volumes } = workload
  const further = (role: 'other' | 'sidecar' | 'init', probes: readonly string[]) =>
    [containerOf(role, probes, volumes)].filter(({ volumeMounts }) => volumeMounts.length + probes.length > 0)
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      namespace,
      name,
      uid: id,
      labels: { ...labels, ...(owner === 'Deployment' && { 'pod-template-hash': HASH }) },
      annotations: { ...annotations, ...(owner === 'Node' && { 'kubernetes.io/config.mirror': HASH }) },
      ownerReferences: owner === 'none' ? [] : [{ ...ownerOf(owner, name), uid: `owner-${id}`, controller: true }],
    },
    spec: {
      nodeName: NODE,
      restartPolicy: workload.withoutRestarts ? 'Never' : 'Always',
      ...(workload.pinnedBy === 'selector' && { nodeSelector: { [HOSTNAME]: NODE } }),
      ...(readinessGate && { readinessGates: [{ conditionType: readinessGate }] }),
      initContainers: [
        ...further('init', []),
        ...further('sidecar', workload.sidecarProbes).map((one) => ({ ...one, restartPolicy: 'Always' })),
      ],
      containers: [containerOf('main', workload.probes, volumes), ...further('other', workload.otherProbes)],
      volumes: Object.entries(volumes).map(([key, volume]) => ({ name: key, ...sourceOf(volume, `${key}-${name}`) })),
    },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
  }
}

function ownerOf(owner: string, name: string): object {
  if (owner === 'Deployment') return { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: `${name}-${HASH}` }
  if (owner === 'Node') return { apiVersion: 'v1', kind: owner, name: NODE }
  const at = owner.lastIndexOf('/')
  return { apiVersion: at < 0 ? 'apps/v1' : owner.slice(0, at), kind: owner.slice(at + 1), name }
}

function containerOf(
  role: Exclude<keyof Volume, 'is' | 'type'>,
  probes: readonly string[],
  volumes: Workload['volumes'],
) {
  const volumeMounts = Object.entries(volumes).flatMap(([name, volume]) =>
    volume[role].map((mount) => {
      const [mountPath = '', ...flags] = mount.split(' ')
      const subPath = mountPath.replaceAll('/', '-').slice(1)
      return {
        name,
        mountPath,
        ...(flags.includes('ro') && { readOnly: true }),
        ...(flags.includes('sub') && { subPath }),
      }
    }),
  )
  const ofProbes = Object.fromEntries(probes.map((kind) => [`${kind}Probe`, { tcpSocket: { port: 8080 } }]))
  return { name: role, image: role, ...ofProbes, volumeMounts }
}

function sourceOf({ is, type }: Volume, claimName: string): object {
  if (is === 'emptyDir') return { emptyDir: {} }
  if (is === 'memory') return { emptyDir: { medium: 'Memory' } }
  if (is === 'ephemeral') return { ephemeral: { volumeClaimTemplate: { spec: {} } } }
  if (is === 'claim') return { persistentVolumeClaim: { claimName } }
  return { hostPath: { path: is, ...(type && { type }) } }
}
