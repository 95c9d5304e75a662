export { type OwnLogin, useOwnLogin } from '../providers/kubernetes/kubeconfig/own-login.ts'
