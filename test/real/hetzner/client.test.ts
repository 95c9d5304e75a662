import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { pythonPackage, run } from '../../../scripts/cache.mjs'
import { startHetzner } from '../../support/hetzner/hetzner-platform.ts'

const CLIENT = fileURLToPath(new URL('client.py', import.meta.url))

it("the simulated Hetzner Cloud works with Hetzner's own Python client", { timeout: 180_000 }, async () => {
  const env = await pythonPackage('hcloud', '2.27.0', console.log)
  const { project, url, token, readOnlyToken } = (await startHetzner()).hetzner
  project.addServer('w-1', 'cx23').iso = { id: 1, name: 'installer' }
  while (project.servers.length < 120) project.addServer(`other-${project.servers.length}`, 'cx23')
  project.withoutCapacity.add('cx43')
  project.type('cax21').locations[0].deprecation = {
    announced: '2026-01-01T00:00:00Z',
    unavailable_after: '2999-01-01T00:00:00Z',
  }

  const printed = await run('python3', [CLIENT, url, token, readOnlyToken], { env })

  expect(JSON.parse(printed)).toEqual({
    servers: 120,
    server: ['w-1', 'fsn1', false, false, 'installer'],
    type: [4, 8, 80, 'arm', 'local'],
    offer: ['fsn1', true, 2999],
    wrongToken: 'unauthorized',
    readOnly: 'forbidden',
    unknownId: 'not_found',
    whileRunning: 'server_not_stopped',
    otherArchitecture: 'invalid_server_type',
    noCapacity: 'action: resource_unavailable',
    changed: ['change_server_type', 'running', 'cx33', 80],
    smallerDisk: 'invalid_server_type',
    started: ['start_server', 'running', 'cx33', 80],
  })
})
