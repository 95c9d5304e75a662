import { expect, it } from 'vitest'
import { answer, blackHole, refuse, type Verdict } from '../support/proxy.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { AT_ONCE, cordonedNodes, type DrainShell, drainShell } from '../support/rollout/drain-shell.ts'

const BUSY = answer(429, 'Too many requests', { 'retry-after': '1' })
const ANY = (): boolean => true

describeRollout('errors of the API server before a command has started', { proxy: true }, (bed) => {
  async function shellBehindProxy(): Promise<DrainShell> {
    const { kube, proxy } = bed
    await bed.startCluster({ workers: 2 })
    return drainShell(bed, await kube.kubeconfigFile('admin', proxy.url, { context: 'prod', ca: proxy.ca }))
  }

  it('do not end a drain, whatever its first requests meet', async () => {
    const shell = await shellBehindProxy()
    for (const fault of [BUSY, refuse(), blackHole(), answer(503)]) bed.proxy.on(ANY, fault, { times: 1 })

    const { code, text } = await shell.run(`drain w-1 ${AT_ONCE}`)

    expect([code, await cordonedNodes(bed)], text).toEqual([0, ['w-1']])
  })

  it.each<[string, string, Verdict]>([
    ['check', 'a closed connection', refuse()],
    ['status', 'a closed connection', refuse()],
    ['init --ssh', '429', BUSY],
  ])('do not end noderoll %s after %s', async (line, _, fault) => {
    const { commands } = await shellBehindProxy()
    bed.proxy.on(ANY, fault, { times: 2 })

    const { code, stderr } = await commands.run(line.split(' '))

    expect(code, stderr).toBe(0)
  })

  it('do not end a plan if the server throttles each fifth request', async () => {
    const shell = await shellBehindProxy()
    let requests = 0
    bed.proxy.on(ANY, () => (++requests % 5 === 0 ? answer(429, '', { 'retry-after': '0' }) : undefined))

    const { code, text } = await shell.run('drain w-1 --dry-run')

    expect(code, text).toBe(0)
  })

  it.each<[string, () => unknown, number, string]>([
    ['a refused login', () => bed.proxy.on(ANY, answer(401)), 3, 'does not accept the credentials'],
    ['an address where nothing listens', () => bed.proxy.down(), 4, 'connection refused'],
    ['a long Retry-After', () => bed.proxy.on(ANY, answer(429, '', { 'retry-after': '100' })), 4, 'is busy (429)'],
  ])('end a drain at %s', async (_, fail, code, why) => {
    const shell = await shellBehindProxy()
    await fail()

    expect(await shell.run(`drain w-1 ${AT_ONCE}`)).toMatchObject({ code, text: expect.stringContaining(why) })
    expect(await cordonedNodes(bed)).toEqual([])
  })
})
