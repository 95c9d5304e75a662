import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { KubeadmPrograms } from '../../../scripts/programs/kubeadm/programs.mjs'
import { DEB } from '../../../simulation/hosts/packages/deb.ts'
import { buildRepository } from './packages.ts'

/** The name of the mirror in the file /etc/hosts of each host. */
export const MIRROR = 'mirror.test'
export const IMAGE_REPOSITORY = `${MIRROR}/kubernetes`

const OCI = 'application/vnd.oci.image'

/** The path is that of pkgs.k8s.io, which has one repository for each minor version. */
export function repositoryUrl(version: string): string {
  return `http://${MIRROR}/core:/stable:/v${version.replace(/\.\d+$/, '')}/deb/`
}

/** Serves the apt repositories of Kubernetes, and its images as a registry does. */
export class Mirror {
  readonly #server = createServer((request, response) => {
    this.#answer(request, response).catch(() =>
      response.headersSent ? response.destroy() : response.writeHead(404).end(),
    )
  })
  /** The folder of each repository, by its URL. */
  readonly #repositories = new Map<string, string>()
  /** The file of each blob, and the text of each manifest, by digest. A manifest is also there by its name and tag. */
  readonly #blobs = new Map<string, string>()
  readonly #manifests = new Map<string, string>()

  static async start(address: string, programs: KubeadmPrograms): Promise<Mirror> {
    const mirror = new Mirror()
    for (const [version, ofNode] of Object.entries(programs.ofNodes)) {
      const folder = await mkdtemp(join(tmpdir(), 'noderoll-repository-'))
      mirror.#repositories.set(repositoryUrl(version), folder)
      await buildRepository(DEB, folder, `${version}-1.1`, ofNode)
    }
    for (const [name, folder] of Object.entries(programs.images)) await mirror.publishImage(name, folder)
    await once(mirror.#server.listen(80, address), 'listening')
    return mirror
  }

  /** `name` includes the tag. Replaces an image that has this name. */
  async publishImage(name: string, folder: string): Promise<void> {
    const [configFile, layerFile] = [join(folder, 'config.json'), join(folder, 'layer.tar')]
    const text = await readFile(configFile, 'utf8')
    const config = { mediaType: `${OCI}.config.v1+json`, digest: digestOf(text), size: text.length }
    const [digest] = JSON.parse(text).rootfs.diff_ids
    const layer = { mediaType: `${OCI}.layer.v1.tar`, digest, size: (await stat(layerFile)).size }
    const manifest = JSON.stringify({ schemaVersion: 2, mediaType: `${OCI}.manifest.v1+json`, config, layers: [layer] })
    this.#blobs.set(config.digest, configFile).set(layer.digest, layerFile)
    this.#manifests.set(name, manifest).set(digestOf(manifest), manifest)
  }

  async close(): Promise<void> {
    this.#server.close()
    this.#server.closeAllConnections()
    for (const folder of this.#repositories.values()) await rm(folder, { recursive: true })
  }

  async #answer({ url = '', method }: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = decodeURIComponent(new URL(url, `http://${MIRROR}`).pathname)
    const [, image, kind, reference = ''] = /^\/v2\/kubernetes\/(.+)\/(manifests|blobs)\/(.+)$/.exec(path) ?? []
    if (kind === 'manifests') {
      const manifest = this.#manifests.get(reference) ?? this.#manifests.get(`${image}:${reference}`)
      if (manifest === undefined) throw new Error(`there is no image ${path}`)
      const headers = { 'content-type': `${OCI}.manifest.v1+json`, 'docker-content-digest': digestOf(manifest) }
      response.writeHead(200, { ...headers, 'content-length': manifest.length }).end(manifest)
      return
    }
    const file = kind === 'blobs' ? this.#blobs.get(reference) : this.#fileOfRepository(path)
    if (file === undefined) throw new Error(`there is no file ${path}`)
    response.writeHead(200, { 'content-length': (await stat(file)).size })
    if (method === 'HEAD') response.end()
    else await pipeline(createReadStream(file, { highWaterMark: 2 ** 20 }), response)
  }

  #fileOfRepository(path: string): string | undefined {
    const nameStart = path.lastIndexOf('/') + 1
    const folder = this.#repositories.get(`http://${MIRROR}${path.slice(0, nameStart)}`)
    return folder && join(folder, path.slice(nameStart))
  }
}

function digestOf(text: string): string {
  return `sha256:${createHash('sha256').update(text).digest('hex')}`
}
