import { expect, it } from 'vitest'
import { LocalServer } from '../../simulation/local-server.ts'

it('gives no simulated cloud the address of an earlier one', async () => {
  const urls = new Set()

  for (let started = 0; started < 500; started++) {
    const server = new LocalServer(async () => undefined)
    urls.add(await server.start())
    await server.close()
  }

  expect(urls.size).toBe(500)
})
