// Only a real API server offers HTTP/2, with which all requests would share one connection.
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { KubernetesApi } from '../../src/providers/kubernetes/client/api.ts'
import { patient } from '../support/kubernetes/bed.ts'
import { realControlPlane } from '../support/run/parts.ts'

const VERSION = { doing: 'read the version', path: '/version' }

/** Opens a client that reaches the API server through a balancer for TCP. */
async function behindBalancer() {
  const kube = await realControlPlane()
  const links: [client: Socket, server: Socket][] = []
  const balancer = createServer((client) => {
    const server = connect(Number(new URL(kube.url).port), '127.0.0.1')
    for (const end of [client, server]) end.on('error', () => undefined)
    client.pipe(server).pipe(client)
    links.push([client, server])
  })
  await once(balancer.listen(0, '127.0.0.1'), 'listening')
  const path = await kube.kubeconfigFile('admin', `https://127.0.0.1:${(balancer.address() as AddressInfo).port}`)
  const api = new KubernetesApi({ kind: 'kubeconfig', path, context: null, endpoints: [], namespace: 'default' })
  onTestFinished(async () => {
    await api.close()
    for (const end of links.flat()) end.destroy()
    balancer.close()
    kube.close()
  })
  return { api, links }
}

it('B35 loses at most one read for each connection that goes silent, as when its control node stops', async () => {
  const { api, links } = await behindBalancer()
  await api.call(VERSION, patient())
  for (const [client, server] of links) {
    server.unpipe()
    client.unpipe().resume()
  }

  const silent = links.length
  const read = () => api.call(VERSION, patient()).then(({ code }) => code, String)

  const answers = await Array.fromAsync({ length: silent + 3 }, read)

  expect(answers.filter((code) => code !== 200).length, answers.join('\n')).toBeLessThanOrEqual(silent)
  expect(links.length, 'an answer must come through a new connection').toBeGreaterThan(silent)
})

it('takes a new connection for each request that must reach the balancer again', async () => {
  const { api, links } = await behindBalancer()

  for (let read = 0; read < 5; read++) await api.call({ ...VERSION, alone: true }, patient())

  expect(links).toHaveLength(5)
})
