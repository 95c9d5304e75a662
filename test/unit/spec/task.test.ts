import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { type TaskOptions, withTaskOptions } from '../../../src/cli/input/task-options.ts'
import { type Request, request, specOf, wrongIn } from './requests.ts'

const withTask = (task: unknown, more: Request = {}): Request => request({ rollout: true, task, ...more })

describe('the field task', () => {
  it.each<[unknown, object]>([
    ['patch', { name: 'patch', path: null, reboot: 'ifRequired', timeoutSeconds: 1_800, kubernetesVersion: null }],
    [
      { name: 'kubeadm', kubernetesVersion: 'v1.34.3' },
      { reboot: 'never', kubernetesVersion: '1.34.3' },
    ],
    [{ path: './k3s', kubernetesVersion: '1.34.3+k3s1' }, { reboot: 'ifRequired' }],
    [{ name: 'patch', exclude: ['g++', 'linux-*', 'g++'] }, { exclude: ['g++', 'linux-*'] }],
    ['./tasks/own/', { name: 'own', path: './tasks/own/' }],
    [
      { path: 'C:\\tasks\\own', reboot: 'always', timeout: '1h' },
      { name: 'own', reboot: 'always', timeoutSeconds: 3_600 },
    ],
  ])('reads %j', (task, read) => {
    expect(specOf(withTask(task)).job?.task).toMatchObject(read)
  })

  it.each<[string, Request]>([
    ['task', withTask('pach')],
    ['task', withTask({})],
    ['task', withTask({ name: 'patch', path: '/own' })],
    ['task.path', withTask({ path: '/own/..' })],
    ['task.command', withTask({ name: 'patch', command: 'id' })],
    ['task.exclude.0', withTask({ name: 'patch', exclude: ['openssl=3'] })],
    ['task.exclude.0', withTask({ name: 'patch', exclude: ['--all'] })],
    ['task.exclude.0', withTask({ name: 'patch', exclude: ['a b'] })],
    ['task.exclude', withTask({ name: 'kubeadm', kubernetesVersion: '1.34.3', exclude: ['a'] })],
    ['task.kubernetesVersion', withTask('kubeadm')],
    ['task.kubernetesVersion', withTask({ name: 'kubeadm', kubernetesVersion: 1.34 })],
    ['task.kubernetesVersion', withTask({ name: 'kubeadm', kubernetesVersion: '1.34' })],
    ['task', withTask('patch', { rollout: false })],
    ['task', withTask('patch', { reboot: true })],
    ['task', withTask('patch', { undo: true })],
    ['task', withTask('patch', { machines: { provider: 'ssh', nodes: ['w-1'], release: '/release' } })],
    ['onSoakFailure', withTask('patch', { stages: [{ nodes: 1, soak: '1m' }], onSoakFailure: 'undo' })],
  ])('finds a mistake in %s of %j', (where, given) => {
    expect(wrongIn(given)).toEqual([where])
  })
})

describe('the options for a task', () => {
  const always = { name: 'patch', reboot: 'always' }
  it.each<[string, unknown, TaskOptions, object]>([
    ['turn the rollout on', undefined, { task: 'patch' }, { task: { name: 'patch' }, rollout: true }],
    ['name a folder', undefined, { task: './own' }, { task: { path: resolve('own') }, rollout: true }],
    ['name a folder without a slash', undefined, { task: 'src' }, { task: { path: resolve('src') }, rollout: true }],
    ['keep the fields for the same task', always, { task: 'patch' }, { task: always, rollout: true }],
    ['drop the fields for another task', always, { task: '/own' }, { task: { path: '/own' }, rollout: true }],
    [
      'add a version',
      'kubeadm',
      { kubernetesVersion: '1.34.3' },
      { task: { name: 'kubeadm', kubernetesVersion: '1.34.3' } },
    ],
    [
      'add to the exclusions',
      { name: 'patch', exclude: ['a'] },
      { excludePackage: ['b'] },
      { task: { name: 'patch', exclude: ['a', 'b'] } },
    ],
    ['change nothing if they are missing', always, {}, {}],
  ])('%s', (_, written, options, fields) => {
    expect(withTaskOptions(written, options)).toEqual(fields)
  })

  it('name the recipes after a typing mistake', () => {
    expect(() => withTaskOptions(undefined, { task: 'pach' })).toThrow('write patch or kubeadm')
  })

  it('refuse a version without a task', () => {
    expect(() => withTaskOptions(undefined, { kubernetesVersion: '1.34.3' })).toThrow('needs a task')
    expect(() => withTaskOptions(undefined, { excludePackage: ['a'] })).toThrow('add --task patch')
  })
})

it('the commands of the example for k3s reboot no host', () => {
  const readme = readFileSync(new URL('../../../examples/k3s/README.md', import.meta.url), 'utf8')
  const [, line = '', file] = /echo '(.*)' >> (\S+)/.exec(readme) ?? []
  const commands = [...readme.matchAll(/^ +noderoll (?:plan|run) (.*)/gm)].map(([, words = '']) => words.split(' '))

  const jobs = commands.map((words) => {
    const option = (name: string): string => words[words.indexOf(name) + 1] ?? ''
    const options = { task: option('--task'), kubernetesVersion: option('--kubernetes-version') }
    const written = option('--file') === file ? parse(line).task : undefined
    return specOf(request({ ...withTaskOptions(written, options) })).job?.task?.reboot
  })

  expect(jobs).toEqual(['never', 'never', 'never'])
})
