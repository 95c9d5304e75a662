import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { isSameRollout, parseHolder } from '../../src/core/holder.js'
import { readNode } from '../../src/providers/kubernetes/nodes/node-record.js'
import { type Data, dataOf, recordOf } from '../../src/providers/kubernetes/records/record-data.js'
import { RELEASES } from './releases.js'

interface Fixture {
  /** What the release wrote to the ConfigMap, the Lease and the Nodes. */
  readonly stored: { data: Data; lease: { holderIdentity: string }; annotations: readonly Data[] }
  /** What the release itself read from these objects. */
  readonly read: { record: object; marks: object[]; noticeMarks?: object[] }
}

const FOLDER = new URL('fixtures/', import.meta.url)
const files = readdirSync(FOLDER).filter((name) => name.endsWith('.json'))
const fixtureIn = (file: string): Fixture => JSON.parse(readFileSync(new URL(file, FOLDER), 'utf8'))

describe.each(files)('the objects in %s', (file) => {
  const { stored, read } = fixtureIn(file)

  it('contain the same record as for the release, also after a write', () => {
    const record = recordOf(stored.data, file)
    const written = dataOf(record, stored.data)

    expect(record).toMatchObject(read.record)
    expect(recordOf(written, file)).toMatchObject(read.record)
    expect(written.version).toBe(stored.data.version ?? '1')
  })

  it('contain the same marks as for the release', () => {
    const nodes = stored.annotations.map((annotations) =>
      readNode({ metadata: { name: 'w-1', uid: 'w-1', resourceVersion: '1', annotations } }),
    )

    expect(nodes).not.toEqual([])
    expect(nodes.map(({ marks }) => marks)).toMatchObject(read.marks)
    expect(nodes.flatMap(({ noticeMark }) => noticeMark ?? [])).toMatchObject(read.noticeMarks ?? [])
  })
})

it.each(RELEASES)('CKS-24 the Lease of the release %s names the rollout of its record', (release) => {
  const { lease, data } = fixtureIn(`${release}-machine-off.json`).stored

  expect(parseHolder(lease.holderIdentity)).toMatchObject({ workflowId: 'cluster-rollout/prod' })
  expect(isSameRollout(lease.holderIdentity, recordOf(data, release).rollout)).toBe(true)
})
