// The packages and repositories of a worker, with real apt and dnf. test/cluster/kubeadm.test.ts has the real kubeadm.
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { run as runHere } from '../../../scripts/cache.mjs'
import { ensureDnfPackages } from '../../../scripts/programs/dnf-packages.mjs'
import { findGo } from '../../../scripts/programs/go.mjs'
import { DEB } from '../../../simulation/hosts/packages/deb.ts'
import { rpmFormat } from '../../../simulation/hosts/packages/rpm.ts'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { buildRepository } from '../../support/kubeadm/packages.ts'
import { startHosts } from '../../support/ssh/start-hosts.ts'
import { startRepository } from '../../support/ssh/start-repository.ts'

const RECIPE = new URL('../../../recipes/kubeadm', import.meta.url)
const STAND_IN = fileURLToPath(new URL('../../support/kubeadm/stand-in.go', import.meta.url))

const folderOf = (version: string) => `/srv/core:/stable:/v${version.slice(0, 4)}/packages/`

const MANAGERS = [
  {
    manager: 'apt',
    revision: '-1.1',
    format: async () => DEB,
    source: '/etc/apt/sources.list',
    hold: 'apt-mark hold kubeadm kubelet',
    countHolds: 'apt-mark showhold | wc -l',
    upgradeAll: 'apt-get update && apt-get -y upgrade',
  },
  {
    manager: 'dnf',
    revision: '',
    format: async () => rpmFormat(await ensureDnfPackages()),
    source: '/etc/yum.repos.d/example.repo',
    hold: `sed -i /skip_if/d /etc/yum.repos.d/*; echo skip_if_unavailable=False >>/etc/dnf/dnf.conf
      printf '[main]\\nenabled=1\\nlocklist=/srv/locks\\n' >/etc/dnf/plugins/versionlock.conf
      : >/srv/locks; dnf versionlock add kubeadm kubelet
      echo exclude=kubeadm kubelet >>/etc/yum.repos.d/example.repo`,
    countHolds: 'grep -c ^kube.*1.34.3 /srv/locks',
    upgradeAll: 'dnf -y --refresh upgrade',
  },
]

describe.each(MANAGERS)('the programs of the recipe kubeadm, with $manager', (system) => {
  let hosts: SimulatedHosts
  let host: SimulatedHost

  beforeAll(async () => {
    hosts = await startHosts(['w-1'])
    host = hosts.host('w-1')
    const format = await system.format()
    for (const version of ['1.33.4', '1.34.3', '1.34.30']) {
      const program = join(hosts.folder, 'stand-in')
      const args = ['build', `-ldflags=-s -X main.version=${version}`, '-o', program, STAND_IN]
      await runHere(findGo(), args, { env: { ...process.env, CGO_ENABLED: '0' } })
      const programs = { kubeadm: program, kubelet: program }
      await buildRepository(format, join(host.root, folderOf(version)), version + system.revision, programs)
    }
    await format.setUp(host, `file://${folderOf('1.33.4')}`, ['kubeadm', 'kubelet'])
    await host.run(`${system.hold}; mkdir -m 700 /srv/state; systemctl daemon-reload; systemctl start kubelet`)
    await host.write('/var/lib/kubelet/config.yaml', '')
    await cp(RECIPE, join(host.root, 'srv/kubeadm'), { recursive: true })
  })
  afterAll(() => hosts.close())

  function run(program: 'check' | 'prepare' | 'apply', version = '1.34.3'): Promise<string> {
    const node = 'NODEROLL_NODE=w-1 NODEROLL_ROLES=worker NODEROLL_STATE=/srv/state NODEROLL_CHANGE=1'
    const variables = `HOME=/root PATH=/usr/sbin:/usr/bin ${node} NODEROLL_KUBERNETES_VERSION=${version}`
    return host.run(`cd /srv/kubeadm && env -i ${variables} ./${program} </dev/null`)
  }

  const runningKubelet = () => host.run('/proc/$(systemctl show -p MainPID --value kubelet)/exe --version')

  it.each([
    ['the version of the host', '1.33.4', /^current$/],
    ['no version', '', /^refused: .* Add --kubernetes-version/],
    ['an older version', '1.33.1', /^refused: kubelet has the version 1.33.4, and kubeadm cannot go back/],
    ['a version that the repository lacks', '1.34.9', /^refused: kubeadm 1.34.9 .* does not offer it/],
    ['a version without a repository', '1.35.0', /^refused: kubeadm 1.35.0 .* cannot be read/],
  ])('check answers for %s', async (_, version, answer) => {
    expect(await run('check', version)).toMatch(answer)
  })

  it('runs the preflight of the new kubeadm on a worker, without installing it', async () => {
    await host.write('/srv/kubeadm-fails', '\t[ERROR SystemVerification]: said by')
    onTestFinished(async () => void (await host.run('rm /srv/kubeadm-fails')))

    expect(await run('check')).toMatch(/^refused: the preflight .*SystemVerification: said by 1.34.3/)
    expect(await host.run('kubeadm || :')).toBe('kubeadm 1.33.4 []')
  })

  it('names each flag that the new kubelet lacks, and its file, before anything is installed', async () => {
    await host.write('/etc/default/kubelet', 'KUBELET_EXTRA_ARGS=--old-b=hunter2 --v 2 --old-a hunter2\n')
    await host.run('systemctl restart kubelet')
    onTestFinished(
      async () => void (await host.run('rm -r /etc/default/kubelet /srv/state/*; systemctl restart kubelet')),
    )
    const refusal = 'no longer has these flags: --old-a, --old-b. Remove them from /etc/default/kubelet, then'

    expect(await run('check')).toMatch(new RegExp(`^refused: .*${refusal}`))
    await expect(run('apply')).rejects.toThrow(refusal)
    expect(await host.run('kubeadm; kubelet --version')).toBe('kubeadm 1.33.4 []\nKubernetes v1.33.4')
  })

  async function useSources(text: string): Promise<void> {
    await host.run(`mv ${system.source} /srv/source`)
    await host.write(system.source, text)
    const added = '/srv/state/* /etc/environment /etc/apt/sources.list.d/*'
    onTestFinished(async () => void (await host.run(`mv /srv/source ${system.source}; rm -rf ${added}`)))
  }

  if (system.manager === 'apt') {
    it('accepts the sources of two older minor versions, each with its own key file', async () => {
      const lineOf = (version: string) =>
        `deb [trusted=yes signed-by=/srv/${version}.gpg] file://${folderOf(version)} ./\n`
      await useSources(lineOf('1.32.0') + lineOf('1.33.4'))

      expect(await run('check')).toBe('outdated: kubelet 1.33.4')
    })

    it('names an expired key, accepts a new label, and uses the proxy of the host', async () => {
      const repository = await startRepository(hosts, 'apt')
      onTestFinished(() => repository.close())
      await repository.publish(['kubeadm', 'kubelet'].map((name) => ({ name, version: '1.34.3-1.1' })))
      await useSources('')
      await repository.addSignedTo(host, 'kubernetes', 'expired')
      expect(await run('check')).toMatch(/^refused: .* its signing key has expired.* \/srv\/check.log$/)

      await repository.addSignedTo(host, 'kubernetes', 'valid')
      await run('prepare')
      repository.label = 'renamed'
      await repository.publish(['kubeadm', 'kubelet'].map((name) => ({ name, version: '1.34.3-2.1' })))
      expect(await run('prepare')).toContain('1.34.3-2.1')

      // Nothing listens at this port of the host, so only the proxy can answer.
      await host.run(`sed -i 's,${repository.url},http://${host.address}:81/,' /etc/apt/sources.list.d/*`)
      await host.write('/etc/environment', `http_proxy="${repository.url}"\n`)
      // These packages contain no program.
      await host.run('rm -r /srv/state/*')
      expect(await run('check')).toMatch(
        /^noderoll-warning: could not download or unpack .*\n.*kubelet 1.34.3 could not check .*\noutdated: /,
      )
    })
  }

  it('installs exactly the wanted version, continues after a failure, and leaves the packages held', async () => {
    const oldSource = await host.run(`cat ${system.source}`)

    expect(await run('check')).toBe('outdated: kubelet 1.33.4')
    await run('prepare')
    expect(await host.run(`kubeadm; cat ${system.source}`)).toBe(`kubeadm 1.33.4 []\n${oldSource}`)

    await host.write('/srv/kubeadm-fails', '')
    await expect(run('apply')).rejects.toThrow('kubeadm upgrade node failed')
    expect(await host.run('kubelet --version')).toBe('Kubernetes v1.33.4')
    expect(await run('check')).toMatch(/^outdated: the upgrade to 1.34.3 has begun/)

    await host.run('rm /srv/kubeadm-fails')
    await run('prepare')
    expect(await run('apply')).toContain('kubeadm 1.34.3 [upgrade node]')
    expect(await runningKubelet()).toBe('Kubernetes v1.34.3')
    expect(await host.run(`cat ${system.source}`)).toBe(oldSource.replace('/v1.33/', '/v1.34/'))

    expect(await host.run(system.countHolds)).toBe('2')
    await host.run(system.upgradeAll)
    expect(await run('check')).toBe('current')
    expect(await run('check', '1.34.30')).toBe('outdated: kubelet 1.34.3')
  })
})
