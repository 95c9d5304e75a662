import { expect, it } from 'vitest'
import type { CheckInput } from '../../../src/activities/plan/check-input.ts'
import { shrinkRefusals } from '../../../src/activities/plan/shrinking-in-plan.ts'
import type { Work } from '../../../src/core/choice/work.ts'
import { isOutOfDate } from '../../../src/core/model/member.ts'
import { aPool, aRecord, aWorker, someSettings, withNeed } from '../../support/builders.ts'

const CPUS: Record<string, number> = { small: 2, medium: 4, large: 8, huge: 16 }
const sizeOf = (offering: string) => ({ cpu: CPUS[offering] ?? 0, memoryMiB: 4096 })

interface Case {
  readonly wants: string[]
  readonly nodes?: string[]
  /** The size that the last change has replaced. */
  readonly lastFrom?: string
}

it.each<[string, string, Case, boolean]>([
  ['a pool grows', 'small small', { wants: ['medium'] }, false],
  ['a whole pool shrinks', 'large large', { wants: ['medium'] }, false],
  ['a pool grows, but one machine is larger already', 'small huge', { wants: ['medium'] }, true],
  ['the spec names the node of that machine', 'small huge', { wants: ['medium'], nodes: ['w-1', 'w-2'] }, false],
  ['only one machine is larger than the rest', 'medium huge', { wants: ['medium'] }, true],
  ['an earlier attempt has shrunk the rest', 'medium large', { wants: ['medium'], lastFrom: 'large' }, false],
  ['an earlier attempt has grown the rest', 'medium huge', { wants: ['medium'], lastFrom: 'small' }, true],
  ['the rest has a larger fallback', 'large huge', { wants: ['medium', 'large'] }, false],
])('decides whether to refuse a smaller size if %s', async (_, has, { wants, nodes, lastFrom }, isRefused) => {
  const to = someSettings({ offerings: wants })
  const pools = [aPool('worker', { asked: to, settings: to })]
  const members = has
    .split(' ')
    .map((offering, at) => withNeed(aWorker(`w-${at + 1}`, { machine: { offering, ...sizeOf(offering) } }), pools))
  const change = lastFrom && { worker: { from: someSettings({ offerings: [lastFrom] }), to } }
  const record = aRecord(change ? { lastChange: { rollout: 'earlier', at: '', pools: change, models: {} } } : {})
  const machines = { sizeOf: async (_: unknown, offering: string) => sizeOf(offering) }
  const input = {
    step: { connections: { machines }, attempt: {} },
    spec: { pools, job: { nodes } },
    facts: { members, pools, changes: [], record: { value: record } },
  }
  const works = members.filter(isOutOfDate).map((member) => ({ member }) as Work)

  expect(await shrinkRefusals(input as unknown as CheckInput, works)).toHaveLength(isRefused ? 1 : 0)
})
