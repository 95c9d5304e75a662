export interface KubeadmPrograms {
  readonly packages: string
  /** For each Kubernetes version, the files of the programs that a node installs. */
  readonly ofNodes: Readonly<Record<string, Readonly<Record<'kubeadm' | 'kubelet' | 'kubectl', string>>>>
  /** By name and tag, such as `etcd:3.6.5-0`. */
  readonly images: Readonly<Record<string, string>>
  /** Its `kube-apiserver` and `kube-scheduler` exit at once with an error. */
  readonly crashingImage: string
  readonly image: string
  readonly kubernetes: string
  readonly kubectl: string
}
export function ensureKubeadmPrograms(): Promise<KubeadmPrograms>
