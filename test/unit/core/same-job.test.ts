import { expect, it } from 'vitest'
import { type Fields, jobFieldsOf, withFields } from '../../../src/core/findings/further-fields.ts'
import { temporalCommand } from '../../../src/core/findings/reader.ts'

const USER = { cluster: 'prod', namespace: 'default', taskQueue: 'noderoll', workflowId: 'weekly' }
const SPEC = { cluster: 'prod', rollout: true }
const JOBS: Fields[] = [
  { reboot: true },
  { task: { name: 'patch' }, limit: 2 },
  { task: { name: 'kubeadm', kubernetesVersion: '1.34.3' }, only: ['control'] },
  { nodes: ['w-1'], overrideMaxUnavailable: '25%' },
  { undo: true, nodes: ['w-2'] },
]

function printed(job: Fields, fields: Fields = {}, earlier: Fields = {}): string {
  const request = withFields({ ...SPEC, ...job }, earlier)
  return temporalCommand({ type: 'clusterRollout', fields }, { ...USER, fields: earlier, job: jobFieldsOf(request) })
}

const secondInputOf = (command: string): Fields => JSON.parse(/--input '(.*)'$/.exec(command)?.[1] ?? '{}')

it.each(JOBS)('the printed retry repeats %j, whatever job rollout.json has', (job) => {
  const second = secondInputOf(printed(job))

  for (const other of [{}, { rollout: false }, ...JOBS]) {
    expect(withFields({ ...SPEC, ...other }, second)).toEqual({ ...SPEC, ...job })
    expect(secondInputOf(printed(other, {}, second))).toEqual(second)
  }
})

it('a remedy keeps the earlier second input, and all skipped nodes', () => {
  const second = secondInputOf(
    printed({ skipNodes: ['a', 'b'] }, { skipNodes: ['c'] }, { limit: 1, batchTimeout: '1h' }),
  )

  expect(withFields({ ...SPEC, skipNodes: ['d', 'a'] }, second)).toEqual({
    ...SPEC,
    limit: 1,
    batchTimeout: '1h',
    skipNodes: ['d', 'a', 'b', 'c'],
  })
})

it('an undo keeps only what the job has left out', () => {
  const second = secondInputOf(printed({ task: 'patch', limit: 1, skipNodes: ['a'] }, { undo: true }))

  expect(withFields(SPEC, second)).toEqual({ ...SPEC, undo: true, skipNodes: ['a'] })
})

it('a job that is too long to print does not fall back to rollout.json', () => {
  expect(printed({ nodes: Array(500).fill('worker') })).toMatch(/--input-file FILE_OF_THIS_ROLLOUT$/)
})
