import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Agent, request } from 'undici'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import { freePort } from '../run/ports.ts'
import { type ManagedProcess, ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'
import { type Certificate, selfSigned } from './certificates.ts'
import { etcdArguments } from './etcd-arguments.ts'

export interface RealMember {
  readonly name: string
  readonly clientUrl: string
  readonly metricsUrl: string
  readonly process: ManagedProcess
}

/** Real etcd members with TLS. They accept only clients with a certificate. */
export class EtcdMembers {
  readonly members: readonly RealMember[]
  /** The paths of the CA, the client certificate and its key. */
  readonly files: { readonly caFile: string; readonly certFile: string; readonly keyFile: string }
  readonly #processes: ProcessGroup
  readonly #agent: Agent

  private constructor(
    members: readonly RealMember[],
    files: EtcdMembers['files'],
    processes: ProcessGroup,
    certificate: Certificate,
  ) {
    this.members = members
    this.files = files
    this.#processes = processes
    this.#agent = new Agent({
      connect: { ca: certificate.cert, cert: certificate.cert, key: certificate.key },
    })
  }

  /** Starts `count` members with the names `etcd-1`, `etcd-2` and so on. */
  static async start(count: number): Promise<EtcdMembers> {
    const { dir } = await ensureControlPlane()
    const processes = new ProcessGroup('etcd')
    // Servers and clients share one certificate. It is self-signed, so it is also the CA certificate.
    const certificate = await selfSigned('etcd')
    const file = async (name: string, text: string) => {
      const path = join(processes.folder, name)
      await writeFile(path, text, { mode: 0o600 })
      return path
    }
    const certFile = await file('etcd.crt', certificate.cert)
    const files = { caFile: certFile, certFile, keyFile: await file('etcd.key', certificate.key) }
    const addresses: { name: string; client: string; peer: string; metrics: string }[] = []
    for (let n = 1; n <= count; n++) {
      addresses.push({
        name: `etcd-${n}`,
        client: `https://127.0.0.1:${await freePort()}`,
        peer: `http://127.0.0.1:${await freePort()}`,
        metrics: `http://127.0.0.1:${await freePort()}`,
      })
    }
    const cluster = addresses.map(({ name, peer }) => `${name}=${peer}`).join(',')
    const members = await Promise.all(
      addresses.map(async ({ name, client, peer, metrics }) => ({
        name,
        clientUrl: client,
        metricsUrl: metrics,
        process: await processes.start({
          name,
          program: join(dir, 'etcd'),
          args: [
            ...etcdArguments(processes.folder, { name, client, peer }, cluster),
            ...['--listen-metrics-urls', metrics],
            ...['--cert-file', files.certFile, '--key-file', files.keyFile],
            ...['--client-cert-auth', '--trusted-ca-file', files.caFile],
          ],
          ready: async () => {
            await waitUntil(async () => (await fetch(`${metrics}/health`)).ok, {
              for: `${name} to be healthy`,
            })
          },
        }),
      })),
    )
    return new EtcdMembers(members, files, processes, certificate)
  }

  /** Sends a request to etcd's HTTP gateway, by default to the first member. */
  async call(path: string, body: object, member = this.members[0]): Promise<Record<string, unknown>> {
    const answer = await request(`${member?.clientUrl}/v3/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      dispatcher: this.#agent,
    })
    if (answer.statusCode !== 200) throw new Error(`${path}: ${answer.statusCode} ${await answer.body.text()}`)
    return (await answer.body.json()) as Record<string, unknown>
  }

  async stop(): Promise<void> {
    await this.#agent.destroy()
    await this.#processes.stop()
  }
}
