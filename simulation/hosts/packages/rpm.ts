import { execFile } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { machine } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { isConfiguration, type PackageFormat, writeFiles } from './package-format.ts'

const run = promisify(execFile)

/** Packages for dnf. `programs` is the folder with dnf, rpmbuild and createrepo_c, or null if this machine has them. */
export function rpmFormat(programs: string | null): PackageFormat {
  const env = programs === null ? process.env : environmentFor(programs)
  return {
    async build(one, work, repository) {
      const { name, version, source, needs = {}, files = {}, before = '', after = '', last, removed } = one
      // rpmbuild writes no file for a main package without `%files`.
      const of = source ? ` -n ${name}` : ''
      const spec = [
        `Name: ${source ?? name}`,
        `Version: ${version}`,
        'Release: 1',
        'Summary: an example',
        'License: none',
        'BuildArch: noarch',
        ...(source ? ['%description', `%package${of}`, 'Summary: an example'] : []),
        'AutoReqProv: no',
        // The scripts need a shell, and no package of the host contains one.
        'Provides: /bin/sh',
        ...Object.entries(needs).map(([other, lowest]) => `Requires: ${other} >= ${lowest}`),
        `%description${of}`,
        `%pre${of}\n${before}`,
        `%post${of}\n${after}`,
        ...(last ? [`%posttrans${of}\n${last}`] : []),
        ...(removed ? [`%postun${of}\n${removed}`] : []),
        `%files${of}`,
        ...Object.keys(files).map((path) => (isConfiguration(path) ? `%config(noreplace) ${path}` : path)),
      ]
      await writeFiles(join(work, 'root'), files)
      await writeFile(join(work, 'spec'), `${spec.join('\n')}\n`)
      const macros = {
        _topdir: work,
        _tmppath: work,
        _dbpath: join(work, 'db'),
        _rpmdir: repository,
        _rpmfilename: `${name}-${version}.rpm`,
        _binary_payload: 'w0.ufdio',
        _build_id_links: 'none',
        _binaries_in_noarch_packages_terminate_build: '0',
      }
      const defines = Object.entries(macros).flatMap(([macro, value]) => ['--define', `${macro} ${value}`])
      await run('rpmbuild', ['-bb', '--buildroot', join(work, 'root'), ...defines, join(work, 'spec')], { env })
    },

    filesOf: (name, version) => [`${name}-${version}.rpm`],

    async index(repository, _, date) {
      const dated = date ? [`--revision=${Math.floor(date.getTime() / 1000)}`, '--set-timestamp-to-revision'] : []
      await run('createrepo_c', ['--quiet', '--no-database', ...dated, repository], { env })
    },

    async addSigned(host, id, url, keyFile) {
      const checks = `gpgcheck=0\nrepo_gpgcheck=1\ngpgkey=file://${keyFile}`
      await host.write(`/etc/yum.repos.d/${id}.repo`, `[${id}]\nname=${id}\nbaseurl=${url}\n${checks}\n`)
    },

    async setUp(host, url, names) {
      if (programs !== null) await run('cp', ['-a', join(programs, 'etc'), join(programs, 'usr'), host.root])
      await host.run('rm -rf /etc/yum.repos.d /var/lib/rpm; : >/var/lib/dpkg/status')
      // Only Debian turns on this plugin, which keeps each installed package in one more repository.
      await host.run('rm -f /usr/lib/python3/dist-packages/dnf-plugins/local.py')
      // Debian keeps the database in the home folder. The other values are those of RHEL.
      await host.write('/etc/rpm/macros', '%_dbpath /var/lib/rpm\n')
      await host.write('/etc/dnf/dnf.conf', '[main]\nbest=True\ninstallonly_limit=3\n')
      await host.write('/etc/dnf/vars/releasever', '9\n')
      const repository = `[example]\nname=example\nbaseurl=${url}\ngpgcheck=0\nskip_if_unavailable=True\n`
      await host.write('/etc/yum.repos.d/example.repo', repository)
      // With an installation time before the boot, `dnf needs-restarting` asks for no reboot.
      await host.run(`SOURCE_DATE_EPOCH=1000000000 dnf -q -y install ${names.join(' ')}`)
    },

    list: `rpm -qa --queryformat '%{name}=%{version}\\n'`,
  }
}

function environmentFor(programs: string): NodeJS.ProcessEnv {
  return {
    ...process.env,
    PATH: `${join(programs, 'usr/bin')}:${process.env.PATH}`,
    LD_LIBRARY_PATH: join(programs, 'usr/lib', `${machine()}-linux-gnu`),
    RPM_CONFIGDIR: join(programs, 'usr/lib/rpm'),
  }
}
