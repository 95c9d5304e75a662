import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { PackageFormat } from '../../../simulation/hosts/packages/package-format.ts'

const KUBELET_UNIT = `[Unit]
After=containerd.service
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/kubelet
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
`

/** Makes the kubelet read the four files that kubeadm writes, and the flags of the administrator. */
const KUBEADM_DROP_IN = `[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf \\
  --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`

const UNITS: Readonly<Record<string, Record<string, string>>> = {
  kubeadm: { '/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf': KUBEADM_DROP_IN },
  kubelet: { '/usr/lib/systemd/system/kubelet.service': KUBELET_UNIT },
}

/**
 * Adds a package for each of these programs to the repository in `folder`. As with Kubernetes' own packages, an
 * installation restarts nothing.
 */
export async function buildRepository(
  format: PackageFormat,
  folder: string,
  version: string,
  programs: Readonly<Record<string, string>>,
): Promise<void> {
  await mkdir(folder, { recursive: true })
  for (const [name, path] of Object.entries(programs)) {
    const work = await mkdtemp(join(tmpdir(), 'noderoll-package-'))
    const files = { [`/usr/bin/${name}`]: await readFile(path), ...UNITS[name] }
    await format.build({ name, version, files }, work, folder)
    await rm(work, { recursive: true })
  }
  await format.index(folder)
}
