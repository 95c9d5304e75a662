import type { IncomingMessage, ServerResponse } from 'node:http'
import { request } from 'node:https'
import { json } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { SimulatedCloud } from '../../simulation/cloud/cloud.ts'
import type { ControlPlane } from '../../test/support/kubernetes/control-plane.ts'
import { type StandIn, standIn } from '../../test/support/kubernetes/stand-in.ts'
import { collectionsOf, isWholeList } from '../listed-cluster.ts'

interface Page {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string }
  readonly items: readonly object[]
}

/** Passes each request to the API server. The lists of the whole cluster go on with these nodes and their workloads. */
export async function paddedCluster(kube: ControlPlane, nodes: number): Promise<StandIn> {
  const cloud = new SimulatedCloud()
  const offering = cloud.state.offerings.find(({ name }) => name === 'large')
  if (offering === undefined) throw new Error('the simulated cloud has no offering large')
  const machines = Array.from({ length: nodes }, (_, at) =>
    cloud.addMachine({ cluster: 'lab', name: `x-${at + 1}`, type: 'worker', offering: offering.name }),
  )
  const collections = await collectionsOf(kube, machines, offering)
  return standIn((path, outgoing, incoming) => {
    const { pathname, searchParams: query } = new URL(path, kube.url)
    const added = isWholeList(query) && !query.has('watch') ? collections[pathname] : undefined
    const [, resourceVersion, from] = /^added:(\d+):(\d+)$/.exec(query.get('continue') ?? '') ?? []
    if (added && resourceVersion) {
      const to = Math.min(added.size, Number(from) + Number(query.get('limit')))
      const items = Array.from({ length: to - Number(from) }, (_, at) => added.at(Number(from) + at))
      const next = to < added.size && { continue: `added:${resourceVersion}:${to}` }
      return send(outgoing, { metadata: { resourceVersion, ...next }, items })
    }
    forward(kube, incoming, outgoing, async (answer) => {
      if (added === undefined || answer.statusCode !== 200) {
        outgoing.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders()
        return void answer.pipe(outgoing)
      }
      const { metadata, items } = (await json(answer)) as Page
      send(outgoing, { metadata: { continue: `added:${metadata.resourceVersion}:0`, ...metadata }, items })
    })
  })
}

function forward(
  kube: ControlPlane,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  onAnswer: (answer: IncomingMessage) => void,
): void {
  const { host: _, 'accept-encoding': __, ...given } = incoming.headers
  const headers = { ...given, authorization: `Bearer ${kube.token('admin')}` }
  const sent = request(kube.url + incoming.url, { method: incoming.method, headers, ca: kube.access.ca }, onAnswer)
  sent.on('error', () => outgoing.destroy())
  outgoing.on('close', () => outgoing.writableFinished || sent.destroy())
  incoming.pipe(sent)
}

function send(outgoing: ServerResponse, page: Page): void {
  const headers = { 'content-type': 'application/json', 'content-encoding': 'gzip' }
  outgoing.writeHead(200, headers).end(gzipSync(JSON.stringify(page), { level: 1 }))
}
