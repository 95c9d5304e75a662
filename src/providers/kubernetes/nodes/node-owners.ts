import type { NodeRecord } from '../../../core/model/node.ts'

type Values = Readonly<Record<string, string>>

interface Sign {
  readonly tool: string
  readonly kind: 'label' | 'annotation'
  readonly key: string
  readonly value?: RegExp
}

/** The first match counts, because Karpenter and Cluster API also create nodes for EKS, GKE and AKS. */
const SIGNS: readonly Sign[] = [
  { tool: 'Karpenter', kind: 'label', key: 'karpenter.sh/nodepool' },
  { tool: 'Karpenter', kind: 'label', key: 'karpenter.sh/provisioner-name' },
  { tool: 'OpenShift', kind: 'annotation', key: 'machine.openshift.io/machine' },
  { tool: 'OpenShift', kind: 'label', key: 'node.openshift.io/os_id' },
  { tool: 'Gardener', kind: 'label', key: 'worker.gardener.cloud/pool' },
  { tool: 'kOps', kind: 'label', key: 'kops.k8s.io/instancegroup' },
  // KubeOne and Kubermatic create their workers with it.
  { tool: 'machine-controller', kind: 'label', key: 'machine-controller/owned-by' },
  // Rancher registers the user's own hosts under such names, and never replaces them.
  { tool: 'Cluster API', kind: 'annotation', key: 'cluster.x-k8s.io/machine', value: /^(?!custom-[\da-f]{12}$)/ },
  { tool: 'EKS', kind: 'label', key: 'eks.amazonaws.com/nodegroup' },
  // Users manage their own nodes of the type `hybrid`.
  { tool: 'EKS', kind: 'label', key: 'eks.amazonaws.com/compute-type', value: /^(auto|fargate)$/ },
  { tool: 'GKE', kind: 'label', key: 'cloud.google.com/gke-nodepool' },
  { tool: 'AKS', kind: 'label', key: 'kubernetes.azure.com/agentpool' },
  // AKS Engine also sets this label, but to the user's own resource group.
  { tool: 'AKS', kind: 'label', key: 'kubernetes.azure.com/cluster', value: /^mc_/i },
  { tool: 'OKE', kind: 'annotation', key: 'oci.oraclecloud.com/node-pool-id' },
  { tool: 'DOKS', kind: 'label', key: 'doks.digitalocean.com/node-pool-id' },
  { tool: 'LKE', kind: 'label', key: 'lke.linode.com/pool-id' },
  { tool: 'Kapsule', kind: 'label', key: 'k8s.scaleway.com/pool-name' },
  { tool: 'IBM Cloud', kind: 'label', key: 'ibm-cloud.kubernetes.io/worker-pool-id' },
]

/** Returns the tool that creates and replaces this node. */
export function ownerOfNode(labels: Values, annotations: Values): NodeRecord['managedBy'] {
  const isOutsideAks = labels['kubernetes.azure.com/managed'] === 'false'
  const found = SIGNS.find(({ tool, kind, key, value }) => {
    const text = (kind === 'label' ? labels : annotations)[key]
    return text !== undefined && (value?.test(text) ?? true) && !(tool === 'AKS' && isOutsideAks)
  })
  return found && { tool: found.tool, sign: `${found.kind} ${found.key}` }
}
