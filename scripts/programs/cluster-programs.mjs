// Provides the programs of the real cluster (test/cluster/README.md). Each function fills its cache folder once.
import { createHash } from 'node:crypto'
import { mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cacheFolder, fillOnce, run } from '../cache.mjs'
import { ROOT } from '../install.mjs'
import { aptGet } from './apt.mjs'
import { fromConda } from './conda-forge.mjs'
import { go } from './go.mjs'
import { unpackPackages } from './host-packages.mjs'

/** The nodes start with the version `from`. The control plane already runs `to`. */
export const UPGRADE = { from: '1.33.4', to: '1.34.3' }
/** After this upgrade, the kubelet restarts every container of its node. */
export const DISRUPTIVE_UPGRADE = { from: '1.30.3', to: '1.31.4' }
export const IMAGE = 'localhost/app:1'
/** Debian's busybox has the name of the test pod's default image, so no node pulls that image. */
export const BUSYBOX_IMAGE = 'registry.k8s.io/e2e-test-images/busybox:1.36.1-1'

const PACKAGES = [
  'openssh-server',
  'systemd',
  'curl',
  'containerd',
  'containernetworking-plugins',
  'iptables',
  'conntrack',
]
/** conda-forge has no containerd, and its etcd is too old. Those of Debian 13 also run on Debian 12. */
const NEXT_DEBIAN = 'trixie'

const log = console.error

/**
 * @typedef {{ from: string, to: string }} Upgrade
 * @typedef {Awaited<ReturnType<typeof ensureClusterPrograms>>} ClusterPrograms Each field is a folder.
 */

/** @param {Upgrade} upgrade */
export async function ensureClusterPrograms({ from, to }) {
  const nextDebian = join(await cached(`containerd-etcd-${NEXT_DEBIAN}`, downloadFromNextDebian), 'usr/bin')
  return {
    oldNode: await fromConda('kubernetes-node', from),
    // This package also contains the programs of a node.
    kubernetes: await fromConda('kubernetes-server', to),
    kubectl: await fromConda('kubernetes-client', to),
    etcd: nextDebian,
    packages: await ensureHostPrograms([]),
    newContainerd: nextDebian,
    image: await buildImage(),
  }
}

/** Returns the folder with the files of HAProxy, and of the libraries that this machine lacks. */
export function ensureHaproxy() {
  return cached('haproxy', (folder) => unpackPackages(['haproxy'], folder, log))
}

/** Returns the folder with the files of dnsmasq, and of the libraries that this machine lacks. */
export function ensureDnsmasq() {
  return cached('dnsmasq', (folder) => unpackPackages(['dnsmasq-base'], folder, log))
}

/** @param {readonly string[]} more further Debian packages */
export function ensureHostPrograms(more) {
  const packages = [...PACKAGES, ...more]
  return cached(`hosts-${packages.join('-')}`, (folder) => unpackPackages(packages, folder, log))
}

/**
 * @param {string} name
 * @param {(folder: string) => Promise<void>} fill
 */
export function cached(name, fill) {
  return fillOnce(join(cacheFolder(), name), fill, log)
}

/**
 * Uses its own package lists, so that the sources of this machine do not change.
 * @param {string} folder
 */
async function downloadFromNextDebian(folder) {
  log(`downloading containerd and etcd of Debian ${NEXT_DEBIAN}`)
  await aptGet(120, ['update', '-q']).catch(() => undefined)
  const [mirror] = (await run('apt-get', ['indextargets', '--format', '$(REPO_URI)', 'Label: Debian'])).split('\n')
  if (!mirror) throw new Error('apt knows no mirror of Debian')
  const apt = join(folder, 'apt')
  await mkdir(join(apt, 'lists/partial'), { recursive: true })
  await writeFile(join(apt, 'sources.list'), `deb [target=Packages] ${mirror} ${NEXT_DEBIAN} main\n`)
  const settings = [
    `Dir::Etc::SourceList=${apt}/sources.list`,
    'Dir::Etc::SourceParts=-',
    `Dir::State::Lists=${apt}/lists`,
    `Dir::Cache=${apt}`,
  ].flatMap((setting) => ['-o', setting])
  await aptGet(120, ['update', '-q', ...settings])
  await run('apt-get', ['download', ...settings, `containerd/${NEXT_DEBIAN}`, `etcd-server/${NEXT_DEBIAN}`], {
    cwd: apt,
  })
  await run('sh', ['-ec', 'for file in *.deb; do dpkg-deb -x "$file" ..; done'], { cwd: apt })
  await rm(apt, { recursive: true })
}

/** Builds the program `app`, and `image.tar` with the images of each node: `app` and busybox. */
export async function buildImage() {
  const source = join(ROOT, 'test/support/cluster/app.go')
  return await cached(`cluster-images-${(await sha256(source)).slice(0, 12)}`, async (cwd) => {
    log('building the image of the real cluster')
    await go(['build', '-trimpath', '-ldflags=-s -w', '-o', 'app', source], { cwd })
    await run('tar', ['-cf', 'layer.tar', 'app'], { cwd })
    await packBusybox(join(cwd, 'busybox.tar'))
    await saveImages(cwd, [
      { name: IMAGE, layer: 'layer.tar', config: { Entrypoint: ['/app'] } },
      { name: BUSYBOX_IMAGE, layer: 'busybox.tar', config: { Env: ['PATH=/bin'], Cmd: ['sh'] } },
    ])
  })
}

/** @param {string} layer the file to write */
async function packBusybox(layer) {
  const root = `${layer}.root`
  await unpackPackages(['busybox-static'], root, log)
  const bin = join(root, 'usr/bin')
  const applets = (await run(join(bin, 'busybox'), ['--list'])).split('\n')
  for (const applet of applets) if (applet !== 'busybox') await symlink('busybox', join(bin, applet))
  await run('tar', ['-C', join(root, 'usr'), '-cf', layer, 'bin'])
  await rm(root, { recursive: true })
}

/**
 * Packs the `layer.tar` of a folder as `image.tar`, in the format of `docker save`.
 * @param {string} cwd
 * @param {string} name
 * @param {object} config
 */
export function saveImage(cwd, name, config) {
  return saveImages(cwd, [{ name, layer: 'layer.tar', config }])
}

/**
 * @param {string} cwd
 * @param {readonly { name: string, layer: string, config: object }[]} images
 */
async function saveImages(cwd, images) {
  const manifest = []
  for (const { name, layer, config } of images) {
    const rootfs = { type: 'layers', diff_ids: [`sha256:${await sha256(join(cwd, layer))}`] }
    await writeFile(join(cwd, `${layer}.json`), JSON.stringify({ os: 'linux', architecture: 'amd64', config, rootfs }))
    manifest.push({ RepoTags: [name], Config: `${layer}.json`, Layers: [layer] })
  }
  await writeFile(join(cwd, 'manifest.json'), JSON.stringify(manifest))
  const files = manifest.flatMap(({ Config, Layers }) => [Config, ...Layers])
  await run('tar', ['-cf', 'image.tar', 'manifest.json', ...files], { cwd })
}

/** @param {string} path */
export async function sha256(path) {
  return createHash('sha256')
    .update(await readFile(path))
    .digest('hex')
}
