import { afterAll, beforeAll, expect, it } from 'vitest'
import { CommandBed } from '../support/rollout/command.ts'

const HEAD = 'cluster: prod\nkubernetes: { context: prod }\n'

let bed: CommandBed
beforeAll(async () => {
  bed = await CommandBed.open({ TEMPORAL_ADDRESS: 'not an address' })
})
afterAll(() => bed.close())

it('validate needs no Temporal, and prints the clean spec as JSON', async () => {
  await bed.file('a.yaml', `${HEAD}machines: { provider: cloudstack, cluster: 1.10 }`)

  const { stdout } = await bed.run(['validate', '-f', 'a.yaml', '-o', 'json'])

  expect(JSON.parse(stdout).machines).toEqual({ provider: 'cloudstack', cluster: '1.10' })
  expect(await bed.run(['validate', '-f', 'a.yaml'])).toEqual({
    code: 0,
    stdout: 'the spec of prod is valid\n',
    stderr: '',
  })
})

it('validate lists the mistakes in fields and in provider options, with their lines', async () => {
  await bed.file('b.yaml', `${HEAD}machines: { provider: azurevm }\nrolout: true`)

  const { code, stderr } = await bed.run(['validate', '-f', 'b.yaml'])

  expect(code).toBe(2)
  expect(stderr.trim().split('\n')).toEqual([
    'noderoll: the spec is not valid:',
    '  rolout: is not a known field (b.yaml:4); did you mean rollout?',
    expect.stringContaining('machines.provider: azurevm is not a valid provider (b.yaml:3); write azure-vm or'),
  ])
})
