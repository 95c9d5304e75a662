import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { KubeApiAccess } from '../simulation/kube-api.ts'
import { startEmbeddedKubernetes } from '../simulation/kubernetes/embedded-kubernetes.ts'
import { startControlPlane } from '../test/support/kubernetes/control-plane.ts'

/** A running Kubernetes API without nodes. */
export interface DemoApi {
  readonly access: KubeApiAccess
  /** Path of the kubeconfig file for the rollout spec and for kubectl. */
  readonly kubeconfigFile: string
  stop(): Promise<void>
}

/** Starts a simulated Kubernetes API in this process, and writes a kubeconfig to `folder`. */
export async function embeddedApi(folder: string): Promise<DemoApi> {
  const kubernetes = await startEmbeddedKubernetes()
  const kubeconfigFile = join(folder, 'kubeconfig')
  await writeFile(kubeconfigFile, kubernetes.kubeconfig({ name: 'demo' }), { mode: 0o600 })
  return {
    access: { url: kubernetes.url, ca: kubernetes.ca, token: kubernetes.token('admin') },
    kubeconfigFile,
    stop: () => kubernetes.close(),
  }
}

/** Starts a real etcd, API server, controller manager and scheduler. Builds these programs from source on first use. */
export async function realApi(): Promise<DemoApi> {
  const kube = await startControlPlane({ name: 'demo' })
  return {
    access: kube.accessOf('admin'),
    kubeconfigFile: await kube.kubeconfigFile(),
    stop: () => kube.stop(),
  }
}
