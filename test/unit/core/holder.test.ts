import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isSameRollout, parseHolder, sayHolder } from '../../../src/core/model/holder.ts'

describe('the holder of the cluster lock', () => {
  it('CKS-23 is written as one readable line that noderoll can parse', () => {
    const holder = {
      server: 'temporal.example:7233',
      namespace: 'default',
      workflowId: 'cluster-rollout/prod-eu',
      firstRunId: 'run-1',
    }
    const line = 'temporal.example:7233/default/cluster-rollout/prod-eu/run-1'

    expect(sayHolder(holder)).toBe(line)
    expect(parseHolder(line)).toEqual(holder)
  })

  it('CKS-23 is parsed correctly for any workflow id', async () => {
    const part = fc.string({ minLength: 1 }).filter((text) => !text.includes('/'))
    const workflowId = fc.string({ minLength: 1 })
    await fc.assert(
      fc.property(part, part, workflowId, part, (server, namespace, id, firstRunId) => {
        const holder = { server, namespace, workflowId: id, firstRunId }
        expect(parseHolder(sayHolder(holder))).toEqual(holder)
      }),
      { numRuns: 500 },
    )
  })

  it.each([
    ['an empty text', ''],
    ['the identity of another controller', 'kube-controller-manager_8e1f'],
    ['too few parts', 'a/b/c'],
    ['a text without a server', '/default/cluster-rollout/prod/run-1'],
    ['a text without a namespace', 'a//cluster-rollout/prod/run-1'],
    ['a text without a run id', 'a/default/cluster-rollout/prod/'],
    ['a text without a workflow id', 'a/default//run-1'],
  ])('CKS-23 is not recognized as a noderoll rollout: %s', (_, text) => {
    expect(parseHolder(text)).toBeNull()
  })

  const HOLDER = 'cluster-a/prod/cluster-rollout/prod-eu/run-1'
  it.each<[string, string | null, boolean]>([
    ['the same holder', HOLDER, true],
    [
      'the same rollout on another Temporal cluster, after a failover',
      'cluster-b/prod/cluster-rollout/prod-eu/run-1',
      true,
    ],
    ['another first run of the same workflow', 'cluster-a/prod/cluster-rollout/prod-eu/run-2', false],
    ['another workflow', 'cluster-a/prod/cluster-rollout/prod-us/run-1', false],
    ['another controller', 'kube-controller-manager_8e1f', false],
    ['no holder', null, false],
  ])('CKS-24 is compared by workflow and first run: %s', (_, text, expected) => {
    expect(isSameRollout(HOLDER, text)).toBe(expected)
    expect(isSameRollout(text, HOLDER)).toBe(expected)
  })

  it('CKS-23 is compared by its full text if it is another controller', () => {
    expect(isSameRollout('controller_8e1f', 'controller_8e1f')).toBe(true)
    expect(isSameRollout('controller_8e1f', 'controller_0a2b')).toBe(false)
  })
})
