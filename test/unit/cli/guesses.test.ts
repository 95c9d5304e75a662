import { expect, it } from 'vitest'
import { createProgram } from '../../../src/cli/program.ts'
import { parseRollout } from '../../../src/spec/parse.ts'
import { programWithoutActions } from '../../cli/program.ts'

async function errorOf(line: string): Promise<string> {
  const program = createProgram()
  let said = ''
  const writeErr = (text: string): void => {
    said += text
  }
  for (const command of [program, ...program.commands]) command.configureOutput({ writeErr })
  await expect(program.parseAsync(line.split(' '), { from: 'user' })).rejects.toMatchObject({ exitCode: 1 })
  return said.trim()
}

it.each([
  ['reboot w-1', 'run --reboot --node w-1'],
  ['restart w-1 w-2', 'run --reboot --node w-1,w-2'],
  ['reboot rollout.yaml', 'run --reboot'],
  ['reboot --pool worker', 'run --reboot'],
  ['patch', 'run --task patch'],
  ['apply -f rollout.yaml', 'run'],
  ['upgrade 1.34.3', 'run --task kubeadm --kubernetes-version X.Y.Z'],
  ['resize w-1 large', 'run'],
  ['rollback', 'undo'],
  ['stop', 'cancel'],
  ['run --dry-run', 'plan'],
  ['start --dry-run=client', 'plan'],
  ['run --auto-approve', 'run --yes'],
])('answers "noderoll %s" with the command "%s"', async (typed, right) => {
  expect((await errorOf(typed)).split('run:\n  noderoll ').at(-1)).toBe(right)
  await expect(programWithoutActions().parseAsync(right.split(' '), { from: 'user' })).resolves.toBeDefined()
})

it.each([
  ['set-max-unavailable', "missing required argument 'count'"],
  ['set-max-unavailable prod', "'prod' is not a valid count"],
  ['accept --reason CHG-1', "missing required argument 'id'"],
])('says what "noderoll %s" lacks', async (typed, lacks) => {
  expect(await errorOf(typed)).toContain(lacks)
})

it.each([
  ['maxUnavailable', 'pools.worker.maxUnavailable'],
  ['offering', 'pools.worker.offering'],
  ['context', 'kubernetes.context'],
  ['command', 'task folder'],
  ['dryRun', 'noderoll plan'],
])('names the right place of the top-level field %s', (field, place) => {
  const spec = { cluster: 'prod', kubernetes: { context: 'prod' }, machines: { provider: 'ssh' }, [field]: 2 }

  expect(parseRollout(spec)).toMatchObject({ problems: [{ where: field, fix: expect.stringContaining(place) }] })
})
