import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { describe, expect, it, vi } from 'vitest'
import { LocalServer, sendJson } from '../../../simulation/local-server.ts'
import { agentSettings } from '../../../src/agent/agent-settings.ts'
import { noticesIn, scheduledEvents } from '../../../src/agent/scheduled-events.ts'
import type { Problem } from '../../../src/core/model/problem.ts'
import { readNoticeSettings } from '../../../src/worker/notice-settings.ts'

describe('the response of Scheduled Events', () => {
  const NotBefore = 'Mon, 19 Sep 2016 18:29:47 GMT'
  const EVENT = { EventId: 'A-1', EventType: 'Reboot', EventStatus: 'Scheduled', Resources: ['pool_1'], NotBefore }
  const read = (text: string) => noticesIn(text, 'pool_1', Date.parse(NotBefore) - 900_000)
  const withEvent = (changes: object): string => JSON.stringify({ Events: [{ ...EVENT, ...changes }] })

  it.each([
    ['an own event', {}, [{ id: 'A-1', phase: 'due', notBefore: '2016-09-19T18:29:47.000Z', isShared: false }]],
    ['a VM with a longer name', { Resources: ['pool_12'] }, []],
    ['the own name in upper case', { Resources: ['POOL_1'] }, [{ isShared: false }]],
    ['two VMs', { Resources: ['pool_0', 'pool_1'] }, [{ isShared: true }]],
    ['a started event', { EventStatus: 'Started', NotBefore: '' }, [{ phase: 'started', notBefore: null }]],
    ['no time', { NotBefore: undefined }, [{ phase: 'due', notBefore: null }]],
    ['a time in 7 days', { NotBefore: 'Mon, 26 Sep 2016 18:29:47 GMT' }, [{ phase: 'later' }]],
    ['a type that is not a word', { EventType: 'a/b c' }, [{ type: 'Unknown' }]],
  ])('can have %s', (_, changes, notices) => {
    expect(read(withEvent(changes))).toMatchObject(notices)
  })

  it.each(['', 'null', '{}', '<html>', '{"Events":null}', '{"Events":[null]}', withEvent({ EventId: '' })])(
    'does not mean "no event" if it is %j',
    (text) => expect(() => read(text)).toThrow('could not read the scheduled events'),
  )
})

it('the agent waits two minutes for the first response, but not for later ones', async () => {
  const server = new LocalServer(async ({ url }, response) => {
    if (url?.includes('/name')) return sendJson(response, 200, 'pool_1')
    vi.advanceTimersByTime(120_000)
    sendJson(response, 200, { Events: [] })
  })
  const source = scheduledEvents(await server.start())
  const { signal } = new AbortController()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  try {
    expect(await source.read(signal)).toEqual([])
    await expect(source.read(signal)).rejects.toThrow('no answer within 10 s')
  } finally {
    vi.useRealTimers()
    await server.close()
  }
})

it('the agent reports all mistakes in its settings', () => {
  const { problems } = agentSettings({ node: '$(NODE)', metadataUrl: '127.0.0.1', serviceAccount: 'missing' }, {})

  expect(problems.map(({ where }) => where)).toEqual([
    '--node',
    '--metadata-url',
    'KUBERNETES_SERVICE_HOST',
    '--service-account',
  ])
})

it('the agent loads no SDK', async () => {
  const entryPoints = ['src/cli/main.ts', 'src/agent/run-agent.ts', 'src/agent/scheduled-events.ts']
  const absWorkingDir = fileURLToPath(new URL('../../../', import.meta.url))
  const how = { bundle: true, write: false, metafile: true, format: 'esm', packages: 'external' } as const
  const { metafile } = await build({ ...how, entryPoints, absWorkingDir, outdir: 'unused', platform: 'node' })
  const loaded = new Set(entryPoints)
  for (const file of loaded)
    for (const { path, kind } of metafile.inputs[file]?.imports ?? []) if (kind !== 'dynamic-import') loaded.add(path)

  expect(loaded).toContain('commander')
  expect([...loaded].filter((path) => /^@(temporalio|azure|kubernetes)\//.test(path))).toEqual([])
})

const CLUSTER = 'cluster: prod, kubernetes: { inCluster: true }'

it.each([
  [`{ ${CLUSTER} }`, []],
  [`[{ ${CLUSTER}, drain: { barePods: evict } }]`, []],
  [`[{ ${CLUSTER} }, { ${CLUSTER} }]`, ['NODEROLL_NOTICES']],
  [`{ ${CLUSTER}, drain: { onBlocked: force } }`, ['NODEROLL_NOTICES.drain.onBlocked']],
  ['kubernetes: { inCluster: true }', ['NODEROLL_NOTICES.cluster']],
  ['{ cluster', ['NODEROLL_NOTICES']],
  ['cluster: *prod', ['NODEROLL_NOTICES']],
])('the settings of notices %s have mistakes at %j', (text, places) => {
  const problems: Problem[] = []

  expect(readNoticeSettings(text, problems)).toHaveLength(places.length === 0 ? 1 : 0)
  expect(problems.map(({ where }) => where)).toEqual(places)
})
