import { describe, expect, it } from 'vitest'
import { withProvenBootIds } from '../../../src/providers/kubernetes/nodes/boot-ids.ts'
import { readNode } from '../../../src/providers/kubernetes/nodes/node-record.ts'

const UUID = '0d4a4861-94e6-4a44-a69f-78d4ca94b717'

/** Returns the boot ids that noderoll uses if nodes report `bootIds`. It replaces unreliable boot ids with null. */
function proven(...bootIds: string[]): (string | null)[] {
  const nodes = bootIds.map((bootID, at) =>
    readNode({ metadata: { name: `n${at}` }, status: { nodeInfo: { bootID } } }),
  )
  return withProvenBootIds(nodes).map(({ bootId }) => bootId)
}

describe('the boot id of a node', () => {
  it('is used if no other node has it', () => {
    expect(proven(UUID, 'b3')).toEqual([UUID, 'b3'])
  })

  it.each([
    ['empty', ''],
    ['a UUID of zeros', '00000000-0000-0000-0000-000000000000'],
    ['masked with x characters', 'xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx'],
    ['a UUID masked with x characters', 'xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx'],
    ['a word', 'redacted'],
    ['a word in brackets', '<REDACTED>'],
    ['a text of dashes only', '----'],
    ['too long for a boot id', `${UUID}${'ab'.repeat(100_000)}`],
  ])('is ignored if it is %s', (_, bootId) => {
    expect(proven(bootId)).toEqual([null])
  })

  it('is ignored if several nodes have it', () => {
    expect(proven(UUID, UUID, 'b3')).toEqual([null, null, 'b3'])
    expect(proven(UUID, UUID, UUID)).toEqual([null, null, null])
  })
})
