// Builds the programs of the kubeadm cluster that Debian and conda-forge do not have in the versions that kubeadm names.
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cached } from '../cluster-programs.mjs'
import { linkerFlags } from '../control-plane.mjs'
import { go as runGo } from '../go.mjs'

const KUBERNETES = 'kubeadm kubelet kubectl kube-apiserver kube-controller-manager kube-scheduler kube-proxy'.split(' ')

/** The plugins that kubeadm's Corefile uses. All plugins together would need minutes more. */
const DNS_PLUGINS = 'cache errors forward health kubernetes loadbalance loop metrics ready reload'.split(' ')

/** Before an upgrade, kubeadm runs `pause -v` in a Job, and requires success. */
const PAUSE = `package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	if len(os.Args) > 1 {
		return
	}
	running, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	<-running.Done()
}
`

/**
 * @param {string} version such as 1.35.12
 * @returns {Promise<string>} the folder with the programs
 */
export function buildKubernetes(version) {
  return inEmptyModule('kubernetes', version, async (go) => {
    const module = `k8s.io/kubernetes@v${version}`
    const { GoMod } = JSON.parse(await go('list', '-m', '-json', module))
    // The module lacks its folder `staging`. Each part of it is a module of its own, with the major version 0.
    const parts = (await readFile(GoMod, 'utf8')).match(/\S+(?= => \.\/staging)/g) ?? []
    const replaced = parts.map((part) => `-replace=${part}=${part}@${version.replace(/^1/, 'v0')}`)
    await go('mod', 'edit', `-require=${module}`, ...replaced)
    const targets = KUBERNETES.map((name) => `k8s.io/kubernetes/cmd/${name}`)
    await go('build', '-trimpath', `-ldflags=${linkerFlags(`v${version}`)}`, '-o', '.', ...targets)
  })
}

/** @param {string} version such as 3.6.5 */
export function buildEtcd(version) {
  const module = 'go.etcd.io/etcd/server/v3'
  return build('etcd', version, { module: `${module}@v${version}`, target: module })
}

/** @param {string} version */
export function buildEtcdctl(version) {
  const module = 'go.etcd.io/etcd/etcdctl/v3'
  return build('etcdctl', version, { module: `${module}@v${version}`, target: module })
}

/** @param {string} version such as 1.12.1 */
export function buildCoreDns(version) {
  const module = 'github.com/coredns/coredns'
  const source = [
    'package main',
    `import "${module}/coremain"`,
    ...DNS_PLUGINS.map((name) => `import _ "${module}/plugin/${name}"`),
    'func main() { coremain.Run() }',
  ].join('\n')
  return build('coredns', version, { module: `${module}@v${version}`, source })
}

export function buildPause() {
  return build('pause', '1', { source: PAUSE })
}

/**
 * @param {string} name
 * @param {string} version
 * @param {{ module?: string, source?: string, target?: string }} what
 * @returns {Promise<string>} the path of the program
 */
async function build(name, version, { module, source, target = '.' }) {
  const folder = await inEmptyModule(name, version, async (go, cwd) => {
    if (source) await writeFile(join(cwd, 'main.go'), source)
    if (module) await go('get', module)
    await go('build', '-trimpath', '-ldflags=-s -w', '-o', name, target)
  })
  return join(folder, name)
}

/**
 * `go install` refuses modules with `replace` lines, as those of etcd and Kubernetes.
 * @param {string} name
 * @param {string} version
 * @param {(go: (...args: string[]) => Promise<string>, folder: string) => Promise<void>} fill
 * @returns {Promise<string>} the folder
 */
function inEmptyModule(name, version, fill) {
  return cached(`${name}-${version}`, async (cwd) => {
    console.error(`building ${name} ${version} once`)
    const options = { cwd, env: { GOFLAGS: '-mod=mod' } }
    await runGo(['mod', 'init', 'program'], options)
    await fill((...args) => runGo(args, options), cwd)
  })
}
