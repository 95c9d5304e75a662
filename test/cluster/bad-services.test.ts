import { expect, it } from 'vitest'
import { ClusterBed } from '../support/cluster/cluster-bed.ts'
import { CONTAINERD_CONFIG, PROXY_KUBECONFIG } from '../support/cluster/host-setup.ts'
import type { NewFile } from '../support/cluster/release.ts'

const FAULTS: [fault: string, service: string, file: NewFile, reason: RegExp][] = [
  [
    'containerd has its CRI disabled',
    'containerd',
    { to: CONTAINERD_CONFIG, replace: /.*/s, by: 'disabled_plugins = ["cri"]\n' },
    /containerd.*\bCRI\b/i,
  ],
  [
    'containerd has the wrong folder of CNI plugins',
    'containerd',
    { to: CONTAINERD_CONFIG, replace: '/usr/lib/cni', by: '/opt/cni/bin' },
    /does not run a test pod \(ContainerCreating/,
  ],
  [
    'runc needs a newer C library',
    'containerd',
    { to: '/usr/sbin/runc', replace: /GLIBC_2\.3\d/, by: 'GLIBC_9.99', mode: '0755' },
    /does not run a test pod/,
  ],
  [
    'kube-proxy cannot reach the API server',
    'kube-proxy',
    { to: PROXY_KUBECONFIG, replace: ':6443', by: ':6444' },
    /kube-proxy did not become healthy/,
  ],
]

it.each(FAULTS)('restores the first node if %s', async (_, service, file, reason) => {
  const bed = await ClusterBed.open()

  const { errors, changed } = await bed.expectToStop({ [service]: { files: [file] } })

  expect(changed).toHaveLength(1)
  expect(errors).toContain(changed[0])
  expect(errors).toMatch(reason)
})
