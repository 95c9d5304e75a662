import { hostOf } from '../../../http/proxy-variables.ts'

/**
 * k3s runs etcd and the API server inside this one process, which hides its arguments. Its working folder is `server`
 * in its data folder (k3s: pkg/server/server.go), so the paths in this file also apply with `--data-dir`.
 */
export const K3S_SERVER = 'k3s-server'

/** Prints the URL of the API server in the first line, and then the configuration of etcd, if this server has one. */
export const K3S_SETTINGS = `
at=/proc/$1/cwd
printf '%s\\n' "$(sed -n 's/^ *server: *//p' "$at/cred/api-server.kubeconfig" 2>/dev/null | head -n 1)"
[ ! -e "$at/db/etcd/config" ] || head -c 65536 "$at/db/etcd/config"
`

/** Returns the flags of the API server at this URL (k3s: pkg/daemons/control). */
export function k3sApiServerFlags(url: URL): string[] {
  return [
    `--bind-address=${hostOf(url)}`,
    `--secure-port=${url.port || 443}`,
    // Not the real flag: this CA signs the server's certificate, and noderoll verifies it with this file.
    '--client-ca-file=tls/server-ca.crt',
    '--tls-cert-file=tls/serving-kube-apiserver.crt',
    '--kubelet-client-certificate=tls/client-kube-apiserver.crt',
    '--kubelet-client-key=tls/client-kube-apiserver.key',
  ]
}
