import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Command } from 'commander'
import { describe, expect, it, onTestFinished } from 'vitest'
import { addJobOptions, readJob } from '../../src/cli/input/job-options.ts'
import { KnownSpec } from '../../src/cli/output/known-spec.ts'

const TARGET = { cluster: 'prod', kubernetes: { context: 'prod' }, machines: { provider: 'ssh', nodes: ['a'] } }

async function requestOf(line: string, fields: object): Promise<object> {
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-job-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const file = join(folder, 'rollout.json')
  await writeFile(file, JSON.stringify({ ...TARGET, ...fields }))
  const command = addJobOptions(new Command().exitOverride().configureOutput({ writeErr: () => undefined }))
  return readJob(file, {
    ...command.parse(line.split(' ').filter(Boolean), { from: 'user' }).opts(),
    knownSpec: new KnownSpec(),
  })
}

describe('the options of a job', () => {
  it.each([
    ['--reboot --limit 2', {}, { reboot: true, limit: 2 }],
    ['--reboot-if-required --node a,b --node c', { nodes: ['d'] }, { reboot: 'ifRequired', nodes: ['a', 'b', 'c'] }],
    ['--replace --skip-node a', { skipNodes: ['b'] }, { reboot: 'replace', skipNodes: ['b', 'a'] }],
    ['--task kubeadm --kubernetes-version 1.34.3', {}, { task: { name: 'kubeadm', kubernetesVersion: '1.34.3' } }],
    ['--reboot --max-unavailable 25%', {}, { reboot: true, overrideMaxUnavailable: '25%' }],
    ['--undo', { nodes: ['a'], limit: 1, removePools: ['old'] }, { undo: true }],
  ])('%s changes the spec', async (line, written, sent) => {
    expect(await requestOf(line, written)).toEqual({ ...TARGET, rollout: true, ...sent })
  })

  it.each([
    ['--limit 0', {}, 'at least 1'],
    ['--max-unavailable 0', {}, 'at least 1'],
    ['', { rollout: true, overrideMaxUnavailable: 0 }, 'at least 1'],
    ['--max-unavailable 2', {}, 'has no effect with rollout: false'],
    ['--reboot --undo', {}, 'cannot be used with'],
    ['--reboot', { undo: true }, 'cannot be used with undo'],
    ['--task patch --reboot', {}, 'cannot be used with'],
    ['--reboot', { task: 'patch' }, 'to only reboot, remove task'],
    ['--undo', { task: 'patch' }, 'cannot be used with undo'],
    ['--node a', {}, 'has no effect with rollout: false'],
    ['', { rollout: true, nodes: [] }, 'nodes'],
    ['', { rollout: true, nodes: null }, 'nodes'],
    ['', { rollout: true, limit: null }, 'limit'],
    ['', { pools: { worker: {} }, removePools: ['worker'] }, 'also in pools'],
  ])('refuses "%s" with %j', async (line, written, says) => {
    await expect(requestOf(line, written)).rejects.toThrow(says)
  })
})
