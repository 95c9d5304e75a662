import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { isConfiguration, type PackageFormat, writeFiles } from './package-format.ts'

const run = promisify(execFile)

/** Packages for the apt and dpkg of this machine. */
export const DEB: PackageFormat = {
  async build(
    { name, version, source, needs = {}, files = {}, before = '', after = '', last = '', removed },
    work,
    repository,
  ) {
    const depends = Object.entries(needs).map(([other, lowest]) => `${other} (>= ${lowest})`)
    const control = lines([
      `Package: ${name}`,
      ...(source ? [`Source: ${source}`] : []),
      `Version: ${version}`,
      'Architecture: all',
      `Installed-Size: ${Math.ceil(Object.values(files).reduce((sum, { length }) => sum + length, 0) / 1024)}`,
      'Maintainer: noderoll',
      ...(depends.length === 0 ? [] : [`Depends: ${depends.join(', ')}`]),
      'Description: an example',
    ])
    await writeFiles(work, {
      ...files,
      'DEBIAN/control': control,
      'DEBIAN/conffiles': lines(Object.keys(files).filter(isConfiguration)),
      'DEBIAN/preinst': `#!/bin/sh -e\n[ "$1" != abort-upgrade ] || exit 0\n${before}\n`,
      'DEBIAN/postinst': `#!/bin/sh -e\n[ "$1" = configure ] || exit 0\n${after}\n${last}\n`,
      ...(removed && { 'DEBIAN/postrm': `#!/bin/sh -e\n${removed}\n` }),
    })
    const file = `${name}_${version}_all.deb`
    await run('dpkg-deb', ['--build', '-Znone', work, join(repository, file)])
    const content = await readFile(join(repository, file))
    const place = lines([`Filename: ./${file}`, `Size: ${content.length}`, `SHA256: ${sha256(content)}`])
    await writeFile(join(repository, `${file}.entry`), `${control}${place}\n`)
  },

  filesOf: (name, version) => [`${name}_${version}_all.deb`, `${name}_${version}_all.deb.entry`],

  async index(repository, label, date) {
    const entries = (await readdir(repository)).filter((file) => file.endsWith('.entry'))
    const index = (await Promise.all(entries.map((file) => readFile(join(repository, file), 'utf8')))).join('')
    await writeFile(join(repository, 'Packages'), index)
    const release = [
      `Date: ${(date ?? new Date()).toUTCString()}`,
      'SHA256:',
      ` ${sha256(index)} ${index.length} Packages`,
    ]
    await writeFile(join(repository, 'Release'), lines(label ? [`Label: ${label}`, ...release] : release))
  },

  async addSigned(host, id, url, keyFile) {
    await host.run(`sed -i '\\,${url},d' /etc/apt/sources.list`)
    await host.write(`/etc/apt/sources.list.d/${id}.list`, `deb [signed-by=${keyFile}] ${url} ./\n`)
  },

  // A container image can have settings that a server lacks, such as `force-confold`.
  async setUp(host, url, names) {
    await host.run(`set -e
      find /etc/apt/*.d -mindepth 1 ! -name 01autoremove -delete
      rm -rf /etc/apt/apt.conf /etc/apt/preferences /etc/dpkg/dpkg.cfg.d/* /var/lib/apt/lists/*
      rm -f /var/lib/apt/extended_states /var/lib/dpkg/triggers/* /var/cache/apt/*.bin
      # A new folder also hides the journal of a later installation on this machine.
      rm -rf /var/lib/dpkg/updates && mkdir /var/lib/dpkg/updates
      for file in status diversions statoverride; do : >/var/lib/dpkg/$file; done
      echo 'deb [trusted=yes] ${url} ./' >/etc/apt/sources.list
      apt-get -q update
      apt-get -q -y install ${names.join(' ')}`)
  },

  list: `dpkg-query -W -f '\${Package}=\${Version}\\n'`,
}

function lines(texts: readonly string[]): string {
  return texts.map((text) => `${text}\n`).join('')
}

function sha256(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex')
}
