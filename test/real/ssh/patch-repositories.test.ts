import { describe, expect, it } from 'vitest'
import { aPackage } from '../../support/ssh/example-packages.ts'
import { PATCHED_SYSTEMS, PatchHost } from '../../support/ssh/patch-host.ts'

const ONE_UPDATE = /^outdated: 1 update: openssl 1\S* → 2\S*$/

describe.each(PATCHED_SYSTEMS)('the repositories of the recipe patch, with %s on %s', (manager, system) => {
  const patch = new PatchHost(manager, system)
  const { run } = patch
  const sources = manager === 'apt' ? '/etc/apt/sources.list' : '/etc/yum.repos.d/example.repo'

  async function withOneUpdate(): Promise<PatchHost> {
    await patch.has(aPackage('openssl', 1), aPackage('cri-tools', 1))
    await patch.repository.publish([aPackage('openssl', 2)])
    return patch
  }

  it('continues without a repository of Kubernetes whose key has expired, and installs nothing from it', async () => {
    const { host, repository } = await withOneUpdate()
    const kubernetes = await patch.repositoryWith(aPackage('cri-tools', 2))
    await kubernetes.addSignedTo(host, 'kubernetes', 'valid')
    expect(await run('check')).toMatch(/^outdated: 2 updates/)
    await run('prepare', 'last-month')

    await kubernetes.addSignedTo(host, 'kubernetes', 'expired')
    // dnf keeps the copy of a key that it has once imported.
    if (manager === 'dnf') await host.run('rm -r /var/cache/noderoll-patch')

    expect(await run('check')).toMatch(ONE_UPDATE)
    expect(patch.output).toMatch(/^noderoll-warning: repository .* key.*continues without it$/m)
    await run('prepare')
    await run('apply')
    expect(await repository.installedOn(host)).toBe('cri-tools=1 openssl=2')
    expect(await run('check')).toBe('current')
  })

  it('refuses another repository whose key has expired, until the host has the new key', async () => {
    const { host, repository } = await withOneUpdate()
    await repository.addSignedTo(host, 'example', 'expired')

    expect(await run('check')).toMatch(manager === 'apt' ? /^refused: .* key has expired/ : /^refused: .*example.* key/)
    await expect(run('apply')).rejects.toMatchObject({ code: 1 })
    expect(await repository.installedOn(host)).toBe('cri-tools=1 openssl=1')

    await repository.addSignedTo(host, 'example', 'valid')
    expect(await run('check')).toMatch(ONE_UPDATE)
  })

  it('continues without the repository of Kubernetes at pkgs.k8s.io, but not without that of CRI-O', async () => {
    const { host, repository } = await withOneUpdate()
    const url = `${repository.url}pkgs.k8s.io/core:/stable:/v1.32/`
    await host.run(`echo '${manager === 'apt' ? `deb ${url} /` : `[more]\nbaseurl=${url}`}' >>${sources}`)
    expect(await run('check')).toMatch(ONE_UPDATE)

    await host.run(`sed -i 's,/core:,/addons:/cri-o:,' ${sources}`)

    expect(await run('check')).toMatch(/^refused: repository \S+ cannot be read/)
  })

  it('names a missing repository without its token', async () => {
    const { host, repository } = await withOneUpdate()
    const server = new URL(repository.url).host
    await host.run(`sed -i 's,${server}/,user:s3cret@${server}/s3cret/,' ${sources}`)

    expect(await run('check')).toBe(
      `refused: repository ${manager === 'apt' ? server : 'example'} cannot be read: it was not found; correct or remove its entry. The output is in /srv/check.log`,
    )
  })

  it('uses the proxy in /etc/environment, and runs no command in that file', async () => {
    const { host, repository } = await withOneUpdate()
    // Nothing listens at this port, so only the proxy can answer.
    await host.run(`sed -i 's,${repository.url},http://${host.address}:81/,' ${sources}`)
    expect(await run('check')).toMatch(/^refused: .* it does not answer/)

    const lines = [
      '# http_proxy=old',
      `export http_proxy="${repository.url}"\r`,
      'no_proxy=$(touch /srv/ran)',
      'PATH=/',
    ]
    await host.write('/etc/environment', lines.join('\n'))

    expect(await run('check')).toMatch(ONE_UPDATE)
    expect(await host.run('ls /srv')).not.toContain('ran')
  })

  it('refuses a host without a repository for its system', async () => {
    const libc = manager === 'apt' ? 'libc6' : 'glibc'
    const { host, repository } = await patch.has(aPackage(libc, 1), aPackage('openssl', 1))
    await run('check')
    expect(patch.output).toBe('current')

    const other = await patch.repositoryWith(aPackage('kubelet', 1))
    await host.run(`sed -i 's,${repository.url},${other.url},' ${sources}`)
    expect(await run('check')).toMatch(`refused: this host cannot get updates, because no repository offers ${libc}`)

    await other.publish([aPackage('openssl', 2)])
    expect(await run('check')).toMatch(ONE_UPDATE)
    expect(patch.output).toContain(`noderoll-warning: no repository offers ${libc}`)

    await host.run(`: >${sources}`)
    expect(await run('check')).toMatch(/^refused: this host cannot get updates/)
  })

  if (manager === 'apt')
    it('accepts the new label of a repository after the administrator has', async () => {
      const { host, repository } = await withOneUpdate()
      expect(await run('check')).toMatch(ONE_UPDATE)
      repository.label = 'another'
      await repository.publish([])

      const [, advice = 'false'] = /^refused: .*accept that with: (.*?)\. /.exec((await run('check')) ?? '') ?? []
      await host.run(advice)

      expect(await run('check')).toMatch(ONE_UPDATE)
    })
  else
    it('refuses Amazon Linux while it is locked to its release, and names a release that was chosen', async () => {
      const { host } = await patch.has(aPackage('openssl', 1))
      await host.write('/etc/os-release', 'ID="amzn"\n')
      await host.run(`sed -i '/^baseurl/s,$,$releasever/../,' ${sources}`)
      expect(await run('check')).toBe('current: left out: Amazon Linux after 9, because releasever is not latest')

      await host.run('rm /etc/dnf/vars/releasever')
      const [, advice = 'false'] = /^refused: .*locked.* as root: (.*)/.exec((await run('check')) ?? '') ?? []
      await host.run(advice)

      expect(await run('check')).toBe('current')
    })
})
