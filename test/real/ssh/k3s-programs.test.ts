import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { BAD, copyTask, FORGED, installK3s, NEW, OLD } from '../../support/ssh/k3s-stand-in.ts'
import { startHosts } from '../../support/ssh/start-hosts.ts'

const BACKUP = `/var/backups/noderoll-k3s/v${OLD}`

it('the example for k3s checks its download, and saves SQLite or etcd before it changes a server', async () => {
  const hosts = await startHosts(['c-1'])
  onTestFinished(() => hosts.close())
  const host = hosts.host('c-1')
  await installK3s(host, 'server')
  await copyTask(hosts, join(host.root, 'srv/task'))
  const run = (program: string, version: string): Promise<string> =>
    host.run(`mkdir -p /srv/state; cd /srv/task; env -i PATH=/usr/bin NODEROLL_STATE=/srv/state NODEROLL_ROLES=control,worker \
      NODEROLL_KUBERNETES_VERSION=${version} ./${program} 2>&1 || echo failed`)

  expect(await run('check', '1.33.3')).toMatch(/^refused: the task needs a version of k3s/)
  expect(await run('check', NEW)).toMatch(/^noderoll-warning: .*external database.*\noutdated: k3s v1.33.2\+k3s1$/)
  expect(await run('apply', FORGED)).toMatch(/does not match its checksum.*\nfailed$/)

  await host.write('/srv/k3s/server/db/state.db', 'rows')
  expect([await run('apply', NEW), await run('check', NEW)]).toEqual(['', 'current'])
  expect(await host.run(`cd ${BACKUP}; echo */*; cat token; echo; stat -c %a .; cat /srv/running`)).toBe(
    `db/state.db\nsecret\n700\nv${NEW}`,
  )

  await host.run('mkdir -p /srv/k3s/server/db/etcd/member; touch /srv/full')
  expect([await run('apply', BAD), await run('check', NEW)]).toEqual(['failed', 'current'])

  await host.run('rm /srv/full')
  for (const _ of ['attempt', 'retry']) expect(await run('apply', BAD)).toMatch(/did not start; read journalctl -u k3s/)
  expect(await host.run(`cat /var/backups/noderoll-k3s/v${NEW}/on-demand`)).toBe(`v${NEW}`)

  await host.write('/etc/systemd/system/rancher-system-agent.service', '[Service]\nExecStart=/bin/sleep infinity\n')
  await host.run('systemctl start rancher-system-agent')
  expect(await run('check', NEW)).toMatch(/^refused: Rancher manages this host/)

  await host.run('systemctl disable k3s')
  expect(await run('check', NEW)).toMatch(/^refused: the host needs exactly one enabled service/)
})
