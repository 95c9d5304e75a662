import { randomUUID } from 'node:crypto'
import type { KubeApiAccess } from '../../../simulation/kube-api.ts'
import { type Certificate, CertificateAuthority } from '../../../simulation/kubernetes/certificate.ts'
import { kubeconfigText } from '../kubernetes/kubeconfig.ts'

export const ADMIN = 'admin'
export const KUBE_PROXY = 'system:kube-proxy'
/** The service account to which deploy/rbac.yaml grants its rights. */
export const WORKER = 'system:serviceaccount:noderoll:noderoll'

/** The Service `kubernetes` has the first address of the Services. */
const ADDRESS_FOR_PODS = '10.96.0.1'

export const kubeletUser = (node: string): string => `system:node:${node}`
/** The API server calls the kubelets as this user. */
export const KUBELET_CLIENT = 'kube-apiserver-kubelet-client'

/** The certificate of the API server, and a token for each of its users. */
export class Credentials {
  readonly authority = new CertificateAuthority('real cluster')
  readonly server: Certificate
  readonly kubeletClient = this.authority.issue(KUBELET_CLIENT, ['kube-apiserver'], 'clientAuth')
  /** The content of the API server's `--token-auth-file`. */
  readonly tokenFile: string
  readonly #url: string
  readonly #secret = randomUUID()

  constructor(address: string, nodes: readonly string[]) {
    this.#url = `https://${address}:6443`
    this.server = this.authority.issue('kube-apiserver', [address, ADDRESS_FOR_PODS])
    const line = (user: string, group: string) => `${this.accessOf(user).token},${user},${user},${group}\n`
    this.tokenFile = [
      line(ADMIN, 'system:masters'),
      line(KUBE_PROXY, 'system:authenticated'),
      line(WORKER, 'system:serviceaccounts'),
      ...nodes.map((node) => line(kubeletUser(node), 'system:nodes')),
    ].join('')
  }

  accessOf(user: string): KubeApiAccess {
    return { url: this.#url, ca: this.authority.cert, token: `${this.#secret}-${user.replaceAll(':', '-')}` }
  }

  kubeconfigOf(user: string): string {
    const { url, ca, token } = this.accessOf(user)
    return kubeconfigText({ server: url, ca, token, user })
  }
}
