import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { NativeConnection } from '@temporalio/worker'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { connectClient } from '../../src/client/connect.ts'
import type { ConnectionSettings } from '../../src/client/connection-settings.ts'
import { routeToTemporal, workerOptions } from '../../src/client/temporal-route.ts'
import { realTemporal } from '../support/run/parts.ts'
import { tunnelProxy } from '../support/tunnel-proxy.ts'

beforeEach(() => {
  for (const name of [
    'grpc_proxy',
    'https_proxy',
    'http_proxy',
    'no_grpc_proxy',
    'no_proxy',
    'NO_PROXY',
    'HTTPS_PROXY',
  ])
    vi.stubEnv(name, '')
})
afterEach(() => vi.unstubAllEnvs())

const settingsFor = (address: string) =>
  ({
    address: { value: address, from: 'command line' },
    namespace: { value: 'default', from: 'default' },
    connectionOptions: { address },
  }) as ConnectionSettings

async function refusingProxy(): Promise<string> {
  const proxy = createServer().on('connect', (_, client) => client.end('HTTP/1.1 403 Forbidden\r\n\r\n'))
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void proxy.close())
  return `127.0.0.1:${(proxy.address() as AddressInfo).port}`
}

it('client and worker reach Temporal through HTTPS_PROXY, with its login', async () => {
  const proxy = await tunnelProxy()
  vi.stubEnv('HTTPS_PROXY', `http://me:p%40ss@${proxy.host}`)
  // Only the proxy knows this name.
  const settings = settingsFor(`temporal.test:${(await realTemporal()).address.split(':')[1]}`)

  const { connection } = await connectClient(settings)
  const native = await NativeConnection.connect(workerOptions(settings, await routeToTemporal(settings.address.value)))

  for (const one of [connection, native]) {
    expect((await one.workflowService.getClusterInfo({})).clusterId).not.toBe('')
    await one.close()
  }
  for (const request of proxy.requests) expect(request).toContain(btoa('me:p@ss'))
})

it('the client reaches a Temporal on this computer without https_proxy', async () => {
  const proxy = await tunnelProxy()
  vi.stubEnv('https_proxy', `http://${proxy.host}`)

  await (await connectClient(settingsFor((await realTemporal()).address))).connection.close()

  expect(proxy.requests).toEqual([])
})

it.each([
  [{ NO_PROXY: '.test' }, null],
  [{ no_grpc_proxy: 'temporal.test' }, null],
  [{ HTTPS_PROXY: 'socks5://127.0.0.1:1' }, 'Temporal supports only an http:// proxy'],
  [{}, expect.stringMatching(/^the proxy 127[\d.:]+ opened no connection \(status 403\)$/)],
])('with a proxy that refuses the port and %j, the connection is direct', async (env, whyNoProxy) => {
  const HTTPS_PROXY = `http://me:secret@${await refusingProxy()}`

  expect(await routeToTemporal('temporal.test', { HTTPS_PROXY, ...env })).toEqual({ kind: 'direct', whyNoProxy })
})
