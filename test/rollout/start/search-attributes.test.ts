import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { pausedRollout } from '../../support/rollout/story-world.ts'
import { startTemporal, type TemporalServer } from '../../support/temporal/temporal.ts'
import { waitUntil } from '../../support/wait.ts'

const run = promisify(execFile)

describe('search attributes', () => {
  const NAMESPACES = ['with', 'without-attributes', 'with-a-wrong-type', 'with-one-attribute']
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }

  let temporal: TemporalServer
  let bed: RolloutBed

  beforeAll(async () => {
    temporal = await startTemporal({ namespaces: NAMESPACES })
  })
  afterEach(async () => {
    await bed.clean()
    await bed.close()
  })
  afterAll(() => temporal.stop())

  /** Registers search attributes with the Temporal CLI, as an operator does before the worker starts. */
  async function register(namespace: string, ...attributes: [name: string, type: string][]): Promise<void> {
    const words = attributes.flatMap(([name, type]) => ['--name', name, '--type', type])
    await cli(namespace, 'operator', 'search-attribute', 'create', ...words)
  }

  async function cli(namespace: string, ...words: string[]): Promise<string> {
    const { stdout } = await run(temporal.cli, [...words, ...['--address', temporal.address, '--namespace', namespace]])
    return stdout
  }

  async function listed(namespace: string, query: string): Promise<string[]> {
    const workflows = JSON.parse(await cli(namespace, 'workflow', 'list', '-o', 'json', '--query', query))
    return workflows.map((one: { execution: { workflowId: string } }) => one.execution.workflowId)
  }

  /** Waits until Temporal's workflow list contains the rollout, because the list is updated with a delay. */
  async function untilListed(namespace: string, query: string): Promise<void> {
    await waitUntil(async () => (await listed(namespace, query)).includes('cluster-rollout/prod'), {
      for: `a rollout with ${query}`,
    })
  }

  it('CKS-28 find the paused and ended rollouts of a cluster with a Temporal query', async () => {
    await register('with', ['NoderollCluster', 'Keyword'], ['NoderollPhase', 'Keyword'])
    bed = await RolloutBed.open({ temporal: { ...temporal, namespace: 'with' } })
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()

    const handle = await pausedRollout(bed, TO_LARGE)
    await untilListed('with', `NoderollCluster = 'prod' AND NoderollPhase = 'paused'`)
    const others = await listed('with', `NoderollCluster = 'prod-eu' OR NoderollPhase = 'rolling'`)
    await handle.signal('resume')
    const end = await bed.endOf(handle)
    await untilListed('with', `NoderollCluster = 'prod' AND NoderollPhase = 'ended'`)

    expect(others).toEqual([])
    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 2 } } })
    expect(await listed('with', `NoderollPhase = 'paused'`)).toEqual([])
  })

  it.each<[string, [name: string, type: string][]]>([
    ['without-attributes', []],
    ['with-one-attribute', [['NoderollCluster', 'Keyword']]],
    [
      'with-a-wrong-type',
      [
        ['NoderollCluster', 'Keyword'],
        ['NoderollPhase', 'Int'],
      ],
    ],
  ])(
    'CKS-28 are not written if they are not registered correctly (in the namespace %s), and the rollout completes',
    async (namespace, attributes) => {
      if (attributes.length > 0) await register(namespace, ...attributes)
      bed = await RolloutBed.open({ temporal: { ...temporal, namespace } })
      await bed.startCluster({ workers: 2 })
      await bed.startWorker()

      const handle = await bed.start(bed.spec(TO_LARGE))
      const end = await bed.endOf(handle)
      const { events } = await handle.fetchHistory()

      expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 2 } } })
      const failures = events?.filter((event) => event.workflowTaskFailedEventAttributes)
      expect(failures).toEqual([])
      const written = events?.flatMap((event) =>
        Object.keys(event.upsertWorkflowSearchAttributesEventAttributes?.searchAttributes?.indexedFields ?? {}),
      )
      // The Temporal SDK writes this search attribute when a workflow calls `patched`. It exists on every server.
      expect([...new Set(written)]).toEqual(['TemporalChangeVersion'])
    },
  )
})
