import { expect, it } from 'vitest'
import { continueCommand } from '../../../src/cli/output/continue-command.ts'
import type { Task } from '../../../src/core/model/task.ts'
import { withSpecFile } from '../../../src/core/monitoring/spec-file.ts'

const UPGRADE: Task = { name: 'kubeadm', path: null, reboot: 'never', timeoutSeconds: 60, kubernetesVersion: '1.34.3' }

it.each([
  ['/ops/rollout.yaml', undefined, '--continue'],
  ['/ops/eu/my prod.yaml', undefined, "--file 'eu/my prod.yaml' --continue"],
  ['/other/rollout.yaml', undefined, '--file /other/rollout.yaml --continue'],
  ['/ops/rollout.yaml', UPGRADE, '--continue --task kubeadm --kubernetes-version 1.34.3'],
  [undefined, undefined, '--file SPEC --continue'],
])('the command that continues a rollout of %s', (path, task, options) => {
  expect(continueCommand(path, task, '/ops')).toBe(`noderoll run ${options}`)
})

it('a notification names the spec, or explains the placeholder', () => {
  const line = 'noderoll undo --file SPEC'

  expect(withSpecFile([line], 'a $&.yaml')).toEqual(["noderoll undo --file 'a $&.yaml'"])
  expect(withSpecFile([line], undefined)).toEqual([line, expect.stringContaining('Replace SPEC')])
  expect(withSpecFile(['done'], undefined)).toEqual(['done'])
})
