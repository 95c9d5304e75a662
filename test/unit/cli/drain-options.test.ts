import { Command } from 'commander'
import { expect, it } from 'vitest'
import {
  addDrainOptions,
  type DrainOptions,
  drainWords,
  withDrainOptions,
  withPlainSwitches,
} from '../../../src/cli/input/drain-options.ts'
import { checkRollout } from '../../../src/client/check-request.ts'
import { podVerdict } from '../../../src/core/drain/filters.ts'
import type { Fields } from '../../../src/core/findings/further-fields.ts'
import type { PodRecord } from '../../../src/core/model/pods.ts'
import type { RolloutSpec } from '../../../src/core/model/spec.ts'
import { aPod } from '../../support/builders.ts'

function parsed(words: readonly string[]): [nodes: string[], options: DrainOptions] {
  const command = addDrainOptions(new Command().argument('[nodes...]').exitOverride())
  command.configureOutput({ writeErr: () => undefined }).parse(withPlainSwitches(words), { from: 'user' })
  return [command.args, command.opts()]
}

function specOf(line: string, written: Fields = {}): RolloutSpec {
  const asked = withDrainOptions(written, ...parsed(line.split(' ').filter(Boolean)))
  return checkRollout({ cluster: 'prod', kubernetes: { context: 'prod' }, ...asked })
}

it.each<[string, object]>([
  ['node/w-1 nodes/w-2 w-1', { job: { drain: { names: ['w-1', 'w-2'] } } }],
  ['-l a=b --to c=d', { job: { drain: { selector: 'a=b', to: 'c=d', soakSeconds: 600 } } }],
  ['-l a=b --to c=d --soak 0', { job: { drain: { soakSeconds: 0 } } }],
  ['-l a=b --to c=d --test-image my/box', { job: { drain: { testPod: { image: 'my/box' } } } }],
  ['w-1 --autoscaler', { job: { drain: { withoutRoom: 'autoscaler' } } }],
  ['w-1 --accept-pending', { job: { drain: { withoutRoom: 'acceptPending' } } }],
  ['w-1 --grace-period=0', { drain: { gracePeriodSeconds: 0 } }],
  ['w-1 --grace-period=-1', { drain: { gracePeriodSeconds: null } }],
  ['w-1 --ignore shop/db', { job: { drain: { ignore: ['shop/db'] } } }],
  ['w-1 --timeout 1m30s', { drain: { timeoutSeconds: 90, isTimeoutFinal: true } }],
  ['w-1 --timeout 0', { drain: { timeoutSeconds: 365 * 86_400 } }],
  ['w-1 --timeout 0s', { drain: { timeoutSeconds: 365 * 86_400 } }],
  ['w-1 --skip-wait-for-delete-timeout 60', { drain: { skipWaitForDeleteSeconds: 60 } }],
  ['w-1 --skip-wait-for-delete-timeout 0', { drain: { skipWaitForDeleteSeconds: null } }],
  ['w-1 --run-once a/b --run-once a/c', { drain: { runOnce: ['a/b', 'a/c'] } }],
  ['w-1 --load-balancer-settle 0', { drain: { loadBalancerSettleSeconds: 0 } }],
  ['w-1 --ready-timeout 2m', { workloads: { timeoutSeconds: 120 } }],
  ['w-1 --accept-data-loss pv-1', { acceptDataLoss: { volumes: ['pv-1'] } }],
  ['w-1 --max-unavailable 2', { workerLimit: { count: 2 } }],
])('drain %s', (line, expected) => {
  expect(specOf(line)).toMatchObject(expected)
})

const JOB = { controller: { apiVersion: 'batch/v1', kind: 'Job', name: 'backup' }, runsToEnd: true } as const
const DATA = { emptyDir: true, emptyDirPaths: ['/tmp', '/data'] }

it.each<[string, string, Partial<PodRecord>, string]>([
  ['', 'data in an emptyDir', DATA, 'refuse'],
  ['', 'data in memory', { emptyDir: true, memoryPaths: ['/data'] }, 'refuse'],
  ['', 'scratch files', { emptyDir: true, emptyDirPaths: ['/tmp', '/var/cache/nginx'] }, 'evict'],
  ['', 'the emptyDir of a Job', { ...DATA, ...JOB }, 'evict'],
  ['--force', 'data in an emptyDir', DATA, 'refuse'],
  ['--delete-emptydir-data', 'data in an emptyDir', DATA, 'evict'],
  ['--delete-emptydir-data=false', 'data in an emptyDir', DATA, 'refuse'],
  ['--delete-emptydir-data', 'a pod without a controller', { controller: null }, 'refuse'],
  ['--force=true', 'a pod without a controller', { controller: null }, 'evict'],
  ['--force=false', 'a pod without a controller', { controller: null }, 'refuse'],
  ['--pod-selector app=web,tier', 'a pod with both labels', { labels: { app: 'web', tier: 'a' } }, 'evict'],
  ['--pod-selector app=web,tier', 'a pod with one of them', { ...DATA, labels: { app: 'web' } }, 'skip'],
  ['--wait-for-job shop/backup', 'that Job', JOB, 'wait'],
  ['--wait-for-job other/backup', 'its namesake', JOB, 'evict'],
  ['--wait-for-job all', 'a Job', JOB, 'wait'],
  ['--wait-for-job all', 'a server', {}, 'evict'],
])('with "%s", the verdict on %s', (options, _, pod, verdict) => {
  const { drain } = specOf(`w-1 ${options}`)

  expect(podVerdict(aPod(pod), drain, { daemonSets: new Set(), silentSeconds: 0 }).kind).toBe(verdict)
})

it.each([
  ['', /name the nodes/],
  ['w-1 -l a=b', /not both/],
  ['-l a:b', /as for kubectl/],
  ['w-1 --grace-period 30s', /whole seconds/],
  ['w-1 --wait-for-job backup', /NAMESPACE\/NAME/],
  ['w-1 --run-once web', /NAMESPACE\/NAME/],
  ['w-1 --soak 1m', /only for a move/],
  ['w-1 --timeout soon', /timeout/],
  ['w-1 --ignore-daemonsets=false', /unknown option/],
])('refuses drain %s', (line, words) => {
  expect(() => specOf(line)).toThrow(words)
})

it.each([
  ['--dry-run=client', ['--dry-run']],
  ['--dry-run=server', ['--dry-run']],
  ['--dry-run=none', []],
  ['--dry-run=clinet', ['--dry-run=clinet']],
  ['--yes=false', []],
])('reads %s as %j', (word, words) => {
  expect(withPlainSwitches([word])).toEqual(words)
})

it('an option replaces a value of the spec, and adds to a list', () => {
  const written = { drainNodes: { names: ['w-1'], autoscaler: true }, drain: { timeout: '1h', runOnce: ['a/b'] } }

  expect(specOf('', written)).toMatchObject({ job: { drain: { names: ['w-1'] } }, drain: { timeoutSeconds: 3_600 } })
  const { job, drain } = specOf('-l a=b --timeout 1m --run-once a/c', written)
  expect(job?.drain).toEqual({ selector: 'a=b', withoutRoom: 'autoscaler' })
  expect(drain).toMatchObject({ timeoutSeconds: 60, runOnce: ['a/b', 'a/c'] })
})

it('an option does not hide a mistake in the spec', () => {
  expect(() => specOf('w-1 --force', { drain: 'fast' })).toThrow(/drain/)
  expect(() => specOf('w-1', { drainNodes: 'w-2' })).toThrow(/drainNodes/)
})

it('the advised command repeats each option', () => {
  const sampleFor = (flag = ''): string =>
    /period|delete-timeout|unavailable/.test(flag) ? '1' : /once|job/.test(flag) ? 'a/b' : 'x'
  const words = addDrainOptions(new Command()).options.flatMap(({ long = '', required }) =>
    required ? [long, sampleFor(long)] : long,
  )
  const [, options] = parsed([...words, '--run-once', 'a/c', '--grace-period=-1'])

  expect(parsed(drainWords(options))).toEqual([[], options])
})
