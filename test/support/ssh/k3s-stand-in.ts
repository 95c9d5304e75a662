import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { cp, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'

const EXAMPLE = new URL('../../../examples/k3s/task/', import.meta.url)
/** `BAD` does not start, and the download of `FORGED` differs from its checksum. */
export const [OLD, NEW, BAD, FORGED] = ['1.33.2+k3s1', '1.33.3+k3s1', '1.33.4+k3s1', '1.33.5+k3s1']

/**
 * A stand-in with the commands of k3s. Like kine, a server has a write-ahead log only while it runs.
 * The version begins with the name of the file, as in `NewApp` (k3s-io/k3s, pkg/cli/cmds/root.go).
 */
function k3s(version: string): string {
  return `#!/bin/sh -e
case $1 in
  --version) echo "\${0##*/} version v${version} (0a1b2c3d)"; echo 'go version go1.24' ;;
  etcd-snapshot) [ "$2 $3 $5" = 'save --data-dir --etcd-snapshot-dir' ]; [ -e "$4/server/token" ]; [ ! -e /srv/full ]; cp /srv/running "$6/on-demand" ;;
  *)
    [ ${version} != ${BAD} ]
    cd /srv/k3s/server
    echo v${version} >/srv/running
    touch db/state.db-wal
    sleep infinity &
    trap 'kill -KILL $!; rm db/state.db-wal; exit' TERM
    systemd-notify --ready
    wait
esac
`
}

export async function installK3s(host: SimulatedHost, role: 'server' | 'agent'): Promise<void> {
  const name = role === 'server' ? 'k3s' : 'k3s-agent'
  // `KillMode` is that of k3s.service. Without it, systemd also signals the commands that clean up.
  const service = `Type=notify\nNotifyAccess=all\nKillMode=process\nTimeoutStartSec=0\nExecStart=/opt/bin/k3s \\\n  ${role} --data-dir /srv/k3s`
  await host.write('/opt/bin/k3s', k3s(OLD), 0o755)
  await host.write('/srv/k3s/server/token', 'secret')
  await host.write(
    `/etc/systemd/system/${name}.service`,
    `[Service]\n${service}\n[Install]\nWantedBy=multi-user.target\n`,
  )
  await host.run(`mkdir /srv/k3s/server/db; systemctl enable --now ${name}`)
}

/** Copies the task into a folder, and serves its releases. */
export async function copyTask({ ownAddress }: SimulatedHosts, folder: string): Promise<void> {
  const server = createServer(({ url = '' }, response) => {
    const [, version = '', file = ''] = url.split(/\/v?/)
    const sum = createHash('sha256').update(k3s(version)).digest('hex')
    const sums = ['k3s', 'k3s-arm64'].map((name) => `${sum}  ${name}\n`).join('')
    response.end(file.startsWith('sha256sum-') ? sums : `${k3s(version)}${version === FORGED ? '#' : ''}`)
  })
  await once(server.listen(0, ownAddress), 'listening')
  onTestFinished(() => void server.close())
  await cp(EXAMPLE, folder, { recursive: true })
  await writeFile(join(folder, 'releases'), `http://${ownAddress}:${Object(server.address()).port}\n`)
}
