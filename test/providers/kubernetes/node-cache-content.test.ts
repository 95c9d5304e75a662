import { describe, expect, it } from 'vitest'
import { NodeCacheContent } from '../../../src/providers/kubernetes/nodes/node-cache-content.ts'
import { readNode } from '../../../src/providers/kubernetes/nodes/node-record.ts'

const slim = (name: string, version: number, bootID = `boot-of-${name}`) =>
  readNode({ metadata: { name, resourceVersion: String(version) }, status: { nodeInfo: { bootID } } })

/** Returns a cache filled from a list with resourceVersion 10. It contains w-1 (version 5) and w-2 (version 8). */
function listed(): NodeCacheContent {
  const content = new NodeCacheContent()
  content.listed([slim('w-1', 5), slim('w-2', 8)], '10', null)
  return content
}

const shown = (content: NodeCacheContent) =>
  content.records().map(({ name, resourceVersion }) => `${name}@${resourceVersion}`)

describe('the node cache shows the newest known version of each node', () => {
  it.each<[string, (content: NodeCacheContent) => void, string[]]>([
    ['a watch event', (c) => c.happened('MODIFIED', '11', slim('w-1', 11)), ['w-1@11', 'w-2@8']],
    ['a new node was added', (c) => c.happened('ADDED', '11', slim('w-3', 11)), ['w-1@5', 'w-2@8', 'w-3@11']],
    ['a node was deleted', (c) => c.happened('DELETED', '11', slim('w-1', 11)), ['w-2@8']],
    [
      'an event that is older than the node list',
      (c) => c.happened('MODIFIED', '9', slim('w-1', 4)),
      ['w-1@5', 'w-2@8'],
    ],
    [
      'an old event about a node that is not in the list',
      (c) => c.happened('ADDED', '9', slim('w-3', 9)),
      ['w-1@5', 'w-2@8'],
    ],
    [
      'an old deletion event about a node in the list',
      (c) => c.happened('DELETED', '4', slim('w-1', 4)),
      ['w-1@5', 'w-2@8'],
    ],
    ['a write by noderoll, before the watch reports it', (c) => c.seen(slim('w-1', 12)), ['w-1@12', 'w-2@8']],
    ['a read that returned an old version', (c) => c.seen(slim('w-1', 4)), ['w-1@5', 'w-2@8']],
    ['a read that returned a node that was deleted in the meantime', (c) => c.seen(slim('w-3', 9)), ['w-1@5', 'w-2@8']],
    ['a read that returned a new node', (c) => c.seen(slim('w-3', 12)), ['w-1@5', 'w-2@8', 'w-3@12']],
    ['a read that did not find the node', (c) => c.missing('w-1', c.kept('w-1')), ['w-2@8']],
    [
      'a read that did not find the node, if an event then showed the node',
      (c) => {
        const before = c.kept('w-1')
        c.happened('MODIFIED', '11', slim('w-1', 11))
        c.missing('w-1', before)
      },
      ['w-1@11', 'w-2@8'],
    ],
    [
      'an event that is older than a write by noderoll',
      (c) => {
        c.seen(slim('w-1', 14))
        c.happened('MODIFIED', '12', slim('w-1', 12))
      },
      ['w-1@14', 'w-2@8'],
    ],
    [
      'a deletion event that is older than the last read of the node',
      (c) => {
        c.seen(slim('w-1', 14))
        c.happened('DELETED', '12', slim('w-1', 12))
      },
      ['w-1@14', 'w-2@8'],
    ],
    [
      'a list that is older than a write by noderoll',
      (c) => {
        c.seen(slim('w-1', 14))
        c.listed([slim('w-1', 11)], '13', 10)
      },
      ['w-1@14'],
    ],
    [
      'a list that is older than an event, because reading all its pages took long',
      (c) => {
        c.happened('MODIFIED', '14', slim('w-1', 14))
        c.listed([slim('w-1', 5), slim('w-2', 8)], '12', 10)
      },
      ['w-1@14', 'w-2@8'],
    ],
    [
      'a list that is older than a write by noderoll, after an event without a version',
      (c) => {
        c.happened('BOOKMARK', null, null)
        c.seen(slim('w-1', 14))
        c.seen(slim('w-2', 3))
        c.listed([slim('w-1', 11), slim('w-2', 8)], '13', null)
      },
      ['w-1@14', 'w-2@8'],
    ],
    [
      'a cluster restore from a backup: the new list replaces all nodes',
      (c) => c.listed([slim('w-1', 3)], '4', 10),
      ['w-1@3'],
    ],
  ])('after %s', (_, happen, expected) => {
    const content = listed()

    happen(content)

    expect(shown(content)).toEqual(expected)
  })
})

describe('the resourceVersion of the node cache', () => {
  it.each<[string, string | null, boolean, number | null]>([
    ['a newer bookmark', '12', true, 12],
    ['a bookmark with the same version', '10', true, 10],
    ['an older bookmark', '9', false, 10],
    ['an event without a version', null, false, null],
    ['an event with a version that is not a number', 'abc', false, null],
  ])('follows newer events, and is unknown after an invalid one: %s', (_, version, isCurrent, position) => {
    const content = listed()

    expect(content.happened('BOOKMARK', version, null)).toBe(isCurrent)
    expect(content.position).toBe(position)
  })

  it('is unknown if the API server uses resourceVersions that are not numbers', () => {
    const content = new NodeCacheContent()
    content.listed([slim('w-1', 5)], 'etag-7', null)

    expect(content.position).toBeNull()
    expect(shown(content)).toEqual(['w-1@5'])
  })
})

describe('the boot id of a node in the cache', () => {
  const content = () => {
    const made = listed()
    made.happened('MODIFIED', '11', slim('w-2', 11, 'boot-of-w-1'))
    return made
  }
  const bootIds = (c: NodeCacheContent) => c.records().map(({ bootId }) => bootId)

  it('is ignored while another node has the same one, also for a node that is read alone', () => {
    const shared = content()

    expect(bootIds(shared)).toEqual([null, null])
    expect(shared.proven(slim('w-1', 5)).bootId).toBeNull()
    expect(shared.proven(slim('new', 12, 'boot-of-w-1')).bootId).toBeNull()
    expect(shared.proven(slim('w-2', 12)).bootId).toBe('boot-of-w-2')
  })

  it.each<[string, (content: NodeCacheContent) => void, string[]]>([
    ['rebooted', (c) => c.happened('MODIFIED', '12', slim('w-2', 12, 'b2')), ['boot-of-w-1', 'b2']],
    ['was deleted', (c) => c.happened('DELETED', '12', slim('w-2', 12, 'boot-of-w-1')), ['boot-of-w-1']],
    ['is no longer listed', (c) => c.listed([slim('w-1', 5)], '12', 11), ['boot-of-w-1']],
  ])('is used again after the other node %s', (_, happen, expected) => {
    const shared = content()

    happen(shared)

    expect(bootIds(shared)).toEqual(expected)
    expect(shared.proven(slim('w-1', 5)).bootId).toBe('boot-of-w-1')
  })
})
