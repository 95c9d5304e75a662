import { randomBytes } from 'node:crypto'
import { stringify } from 'yaml'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import { KUBELET_SETTINGS, POD_RANGE, SERVICE_RANGE } from '../cluster/host-setup.ts'
import { runAsRoot } from './host-setup.ts'
import { IMAGE_REPOSITORY } from './mirror.ts'

const apiVersion = 'kubeadm.k8s.io/v1beta4'

const KUBE_PROXY_SETTINGS = {
  apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
  kind: 'KubeProxyConfiguration',
  oomScoreAdj: 0,
  // The pod is privileged. Without this line, it would resize the connection table of this machine.
  conntrack: { maxPerCore: 0 },
}

/** Runs `kubeadm init` on the first control node, and `kubeadm join` on all other nodes. */
export async function bootstrap(
  [first, ...others]: readonly SimulatedHost[],
  workers: readonly SimulatedHost[],
  endpoint: string,
  version: string,
): Promise<void> {
  if (first === undefined) throw new Error('a cluster needs a control node')
  const hex = (bytes: number) => randomBytes(bytes).toString('hex')
  const [token, certificateKey] = [`${hex(3)}.${hex(8)}`, hex(32)]
  const controlPlaneOf = ({ address }: SimulatedHost) => ({
    certificateKey,
    localAPIEndpoint: { advertiseAddress: address },
  })
  await kubeadm(first, 'init --upload-certs', [
    {
      apiVersion,
      kind: 'InitConfiguration',
      bootstrapTokens: [{ token }],
      ...controlPlaneOf(first),
      ...registrationOf(first),
    },
    {
      apiVersion,
      kind: 'ClusterConfiguration',
      kubernetesVersion: `v${version}`,
      imageRepository: IMAGE_REPOSITORY,
      controlPlaneEndpoint: endpoint,
      networking: { serviceSubnet: SERVICE_RANGE, podSubnet: POD_RANGE },
    },
    KUBELET_SETTINGS,
    KUBE_PROXY_SETTINGS,
  ])
  const discovery = { bootstrapToken: { apiServerEndpoint: endpoint, token, unsafeSkipCAVerification: true } }
  const join = (host: SimulatedHost, more: object) =>
    kubeadm(host, 'join', [{ apiVersion, kind: 'JoinConfiguration', discovery, ...registrationOf(host), ...more }])
  await Promise.all(workers.map((host) => join(host, {})))
  // etcd accepts one learner at a time.
  for (const host of others) await join(host, { controlPlane: controlPlaneOf(host) })
}

/** A host has no default route from which the kubelet could take its address, and cannot read the kernel's options. */
function registrationOf({ address }: SimulatedHost): object {
  const kubeletExtraArgs = [{ name: 'node-ip', value: address }]
  return { nodeRegistration: { kubeletExtraArgs, ignorePreflightErrors: ['SystemVerification'] } }
}

async function kubeadm(host: SimulatedHost, command: string, documents: readonly object[]): Promise<void> {
  await host.write('/srv/kubeadm.yaml', documents.map((document) => stringify(document)).join('---\n'), 0o600)
  await runAsRoot(host, `kubeadm ${command} --config /srv/kubeadm.yaml`)
}
