import { expect, it } from 'vitest'
import { parseStrictRollout } from '../../../src/client/strict-spec.ts'
import type { RolloutSpec } from '../../../src/core/model/spec.ts'
import { parseTarget } from '../../../src/spec/parse.ts'

const TARGET = { cluster: 'prod', kubernetes: { context: 'prod' } }
const NAMED = { drainNodes: { names: ['w-1'] } }
const MOVE = { selector: 'pool=old', to: 'pool=new' }

function specOf(fields: object): RolloutSpec {
  const parsed = parseStrictRollout({ ...TARGET, ...fields })
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems))
  return parsed.value
}

it('a drain needs no machines, and has its own defaults', () => {
  const spec = specOf(NAMED)

  expect(spec).toMatchObject({
    rollout: true,
    target: { machines: { provider: 'nodes' } },
    workerLimit: { percent: 100 },
    drain: { startFirst: 'auto', emptyDir: 'deleteScratch', barePods: 'refuse' },
  })
  expect([spec.job, spec.drain.isTimeoutFinal]).toEqual([{ drain: { names: ['w-1'] } }, undefined])
})

it('a move tests its new nodes, and has a soak', () => {
  const { job, limits } = specOf({ drainNodes: MOVE })

  expect(job?.drain).toEqual({ ...MOVE, soakSeconds: 600, testPod: { image: expect.stringContaining('busybox') } })
  expect(limits.testPod).toBeUndefined()
})

it('takes the settings of the drain from the spec of a resize, and nothing about its machines', () => {
  const drain = { emptyDir: 'refuse', startFirst: [] }
  const resize = {
    machines: { provider: 'azure-vm' },
    etcd: { provider: 'none' },
    pools: { worker: { offering: 'x' } },
  }

  const spec = specOf({ ...NAMED, ...resize, drain })

  expect(spec).toEqual(specOf({ ...NAMED, drain }))
  expect([spec.drain.emptyDir, spec.drain.startFirst]).toEqual(['refuse', undefined])
})

it('status and release take the spec of a drain', () => {
  expect(parseTarget({ ...TARGET, drainNodes: MOVE })).toMatchObject({ value: { target: specOf(NAMED).target } })
})

it.each<[string, object, string]>([
  ['no selection', { drainNodes: {} }, 'drainNodes'],
  ['no name', { drainNodes: { names: [] } }, 'drainNodes.names'],
  ['names and a selector', { drainNodes: { names: ['w-1'], selector: 'a' } }, 'drainNodes'],
  ['an empty selector, which kubectl takes for all nodes', { drainNodes: { selector: '' } }, 'drainNodes.selector'],
  ['labels as fields', { drainNodes: { ...MOVE, to: { pool: 'new' } } }, 'drainNodes.to'],
  ['a soak without a move', { drainNodes: { selector: 'a', soak: '1m' } }, 'drainNodes.soak'],
  ['Pending pods in a move', { drainNodes: { ...MOVE, acceptPending: true } }, 'drainNodes.acceptPending'],
  [
    'two answers to a lack of room',
    { drainNodes: { selector: 'a', acceptPending: true, autoscaler: true } },
    'drainNodes.acceptPending',
  ],
  ['a reboot', { ...NAMED, reboot: true }, 'reboot'],
  ['nodes to skip', { ...NAMED, skipNodes: ['w-1'] }, 'skipNodes'],
  ['a quarantine', { ...NAMED, drain: { onBlocked: 'quarantine' } }, 'drain.onBlocked'],
  ['workloads that nothing judges', { ...NAMED, workloads: { recovery: 'ignore' } }, 'workloads.recovery'],
  ['rollout: false, which promises to change no node', { ...NAMED, rollout: false }, 'drainNodes'],
  [
    'the provider of a drain in another job',
    { machines: { provider: 'nodes' }, pools: { worker: {} } },
    'machines.provider',
  ],
])('refuses %s', (_, fields, where) => {
  expect(parseStrictRollout({ ...TARGET, ...fields })).toMatchObject({
    ok: false,
    problems: expect.arrayContaining([expect.objectContaining({ where })]),
  })
})
