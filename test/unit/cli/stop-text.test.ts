import { expect, it } from 'vitest'
import { foldLines, rowsOf } from '../../../src/cli/output/layout.ts'
import { stopScreen } from '../../../src/cli/output/stop-text.ts'
import { changedNodesOf } from '../../../src/core/change/changed-nodes.ts'
import { SAME_ROLLOUT } from '../../../src/core/findings/remedy.ts'
import { newChange } from '../../../src/core/model/change.ts'
import { storedStop } from '../../../src/core/remedies/again.ts'
import { UNDO } from '../../../src/core/remedies/for-changes.ts'
import { lastStopOf, withLastStop } from '../../../src/core/remedies/last-stop.ts'
import { stopOf } from '../../../src/core/remedies/stop.ts'
import { shownWays } from '../../../src/core/remedies/ways-out.ts'
import { dataOf, recordOf } from '../../../src/providers/kubernetes/records/record-data.ts'
import { aRecord } from '../../support/builders.ts'

const numbers = (count: number) => Array.from({ length: count }, (_, at) => at + 1)
const failedPods = numbers(8).map((at) => ({
  ...{ workload: `Deployment shop/app-${at}`, pod: `shop/app-${at}-x`, node: 'w-1' },
  ...{ reason: 'Error', exitCode: 132, container: 'main', runsAgain: false },
}))
const STOP = {
  at: '2027-01-03T03:12:00.000Z',
  failed: [
    { node: 'w-6', type: 'WorkloadsUnhealthy', reason: `workloads kept crashing: ${'a pod fails; '.repeat(90)}` },
  ],
  applications: { outages: { count: 0, unplanned: 0, workloads: [] }, failedPods, down: ['Deployment shop/app-1'] },
}
const remedies = numbers(7).map((at) => ({
  kind: 'repair' as const,
  text: `try way ${at}`,
  command: ['kubectl', `${at}`],
}))

it('fits a large stop into 80 by 24, with two ways on', () => {
  const stop = stopOf({
    ...STOP,
    failed: STOP.failed.map((one) => ({ ...one, type: 'VerifyFailed' })),
    cluster: 'prod',
    remedies,
  })

  const lines = foldLines(stopScreen('stopped', stop, { columns: 80 }).join('\n'), 80).split('\n')

  expect(rowsOf(lines, 80)).toBeLessThan(24)
  expect(lines[0]).toContain('shop/app-1')
  expect(lines.filter((line) => line.includes('kubectl'))).toEqual(['  kubectl 1', '  kubectl 2'])
  expect(lines.at(-1)).toContain('noderoll status --file SPEC --verbose')
  const whole = stopScreen('stopped', stop, { columns: 80, verbose: true }).join('\n')
  expect([whole.includes('kubectl 7'), whole.includes('shop/app-8')]).toEqual([true, true])
})

it('says when a stored account was true', () => {
  const nowOf = (checkedAt?: string) => storedStop({ cluster: 'prod', lastStop: { ...STOP, checkedAt } }).now

  expect([nowOf(), nowOf(STOP.at)]).toEqual(['Down then: shop/app-1.', 'Down now: shop/app-1.'])
})

const UP = { outages: { count: 0, unplanned: 0, workloads: [] }, others: 'up' } as const

it.each([
  ['it has seen each workload up', UP, 'DrainBlocked', []],
  ['the spec turns the checks off', undefined, 'DrainBlocked', null],
  ['it could not read the pods', { outages: UP.outages }, 'DrainBlocked', null],
  ['a failed node has Ready pods', { ...UP, doubtedNodes: ['w-1'] }, 'VerifyFailed', null],
  ['a gate has failed', UP, 'GateFailed', null],
  ['a soak has failed without a failed pod', UP, 'SoakFailed', null],
  ['a pod still fails', { ...UP, failedPods }, 'WorkloadsUnhealthy', null],
])('knows whether nothing is down if %s', (_, applications, type, down) => {
  expect(stopOf({ cluster: 'prod', applications, failed: [{ node: 'w-1', reason: 'why', type }] }).down).toEqual(down)
})

it.each([
  ['VerifyFailed', ['undo', 'repair', 'relax']],
  ['WorkloadsUnhealthy', ['repair', 'undo', 'relax']],
  ['DrainBlocked', ['repair', 'undo', 'relax']],
])('sorts the ways out of %s', (type, kinds) => {
  const retry = { kind: 'repair', text: 'retry', command: ['noderoll', 'run'], workflow: SAME_ROLLOUT } as const
  const ways = [retry, UNDO, { kind: 'relax', text: 'skip the check', risk: 'it can break' } as const]

  const stop = stopOf({ cluster: 'prod', failed: [{ node: 'w-1', reason: 'why', type }], remedies: ways })

  expect(stop.remedies.map(({ kind }) => kind)).toEqual(kinds)
  expect(shownWays(ways.slice(1)).first).toEqual([UNDO])
})

it('keeps a stored account only with its error', () => {
  const stored = recordOf(dataOf(withLastStop(aRecord({ lastError: 'pods crash' }), STOP), {}), 'the record')
  const replaced = { ...stored, lastError: 'an error of an older version' }

  expect(lastStopOf(stored)).toEqual(STOP)
  expect([lastStopOf(replaced), withLastStop(replaced, undefined).lastStop]).toEqual([undefined, null])
  expect(recordOf({ version: '1', lastStop: '{' }, 'the record').lastStop).toBeNull()
})

it('names the kernel and the first packages of a patched host', () => {
  const packages = ['linux-image-generic', 'libc6', 'runc', 'zlib1g'].map((name) => ({ name, from: '1', to: '2' }))
  const hosts = [{ name: 'w-1', effect: { kernel: { from: '55', to: '56' }, packages }, waysBack: [] }]
  const changedNodes = changedNodesOf([{ ...newChange('worker', 'task', ''), failure: { hosts } as never }], [])

  const changes = ['kernel', 'libc6', 'runc'].map((what) => ({ what }))
  expect(changedNodes).toMatchObject([{ name: 'w-1', changes, morePackages: 2 }])
})
