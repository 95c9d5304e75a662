// Packs the images that kubeadm names. An image is a folder with `layer.tar` and `config.json`.
import { cp, mkdir, rm, symlink, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { run } from '../../cache.mjs'
import { cached, sha256 } from '../cluster-programs.mjs'

const LIBRARIES = 'usr/lib/x86_64-linux-gnu'
/** conda-forge's programs need this file, although ldd calls them static. */
const LOADER = '/lib64/ld-linux-x86-64.so.2'

/**
 * @param {string} name such as `etcd:3.6.5-0`
 * @param {readonly string[]} programs the first one is the entry point
 * @param {(root: string) => Promise<void>} [addFiles]
 * @returns {Promise<string>} the folder
 */
export function packImage(name, programs, addFiles) {
  return cached(`kubeadm-image-${name.replace(':', '-')}`, async (folder) => {
    const root = join(folder, 'root')
    const paths = programs.map((program) => `/usr/local/bin/${basename(program)}`)
    for (const [index, program] of programs.entries()) await copy(program, join(root, paths[index]))
    await copy(LOADER, join(root, LOADER))
    await mkdir(join(root, 'tmp'))
    await addFiles?.(root)
    await run('tar', ['-C', root, '-cf', join(folder, 'layer.tar'), '.'])
    await rm(root, { recursive: true })
    const config = { Env: ['PATH=/usr/local/bin:/usr/sbin'], Entrypoint: [paths[0]] }
    const rootfs = { type: 'layers', diff_ids: [`sha256:${await sha256(join(folder, 'layer.tar'))}`] }
    await writeFile(join(folder, 'config.json'), JSON.stringify({ os: 'linux', architecture: 'amd64', config, rootfs }))
  })
}

/**
 * Adds what kube-proxy calls: iptables, with its libraries and extensions.
 * @param {string} root
 * @param {string} packages the folder with the unpacked packages of the hosts
 */
export async function addIptables(root, packages) {
  const program = 'usr/sbin/xtables-nft-multi'
  await copy(join(packages, program), join(root, program))
  for (const name of ['iptables', 'ip6tables']) {
    for (const suffix of ['', '-save', '-restore'])
      await symlink(basename(program), join(root, 'usr/sbin', name + suffix))
  }
  const env = { ...process.env, LD_LIBRARY_PATH: join(packages, LIBRARIES) }
  const linked = (await run('ldd', [join(packages, program)], { env })).match(/(?<==> )\/\S+/g) ?? []
  // Only an extension needs libm.
  for (const library of [...linked, `/${LIBRARIES}/libm.so.6`])
    await copy(library, join(root, LIBRARIES, basename(library)))
  await cp(join(packages, LIBRARIES, 'xtables'), join(root, LIBRARIES, 'xtables'), {
    recursive: true,
    verbatimSymlinks: true,
  })
  await copy('/etc/protocols', join(root, 'etc/protocols'))
}

/**
 * @param {string} from
 * @param {string} to
 */
async function copy(from, to) {
  await mkdir(dirname(to), { recursive: true })
  await cp(from, to, { dereference: true })
}
