import { expect, it } from 'vitest'
import { sharedModelProblems } from '../../../../src/core/groups/model-changes.ts'
import { NO_SETTINGS } from '../../../../src/core/model/pool.ts'
import { aWorker, inGroup } from '../../../support/builders.ts'

const GROUP = { id: 'workers', model: { offering: 'small', rootDiskGiB: 64, imageVersion: '1.0.0' } }

it.each([
  ['large', 'large', 0],
  ['large', null, 0],
  ['large', 'medium', 1],
  ['small', 'large', 1],
])('VMSS-01 refuses pools that need different models of one scale set: %s and %s', (first, second, problems) => {
  const pools = [first, second].map((one, at) => ({
    name: `p-${at}`,
    settings: { ...NO_SETTINGS, offerings: one === null ? null : [one] },
  }))
  const members = pools.map(({ name }) => ({
    ...aWorker(name, { machine: { group: inGroup({ id: GROUP.id }) } }),
    pool: name,
  }))

  expect(sharedModelProblems([GROUP], { pools, members })).toHaveLength(problems)
})
