import { expect, it } from 'vitest'
import { ownMachineInBatch } from '../../../src/activities/preflight/own-machine.ts'
import type { Step } from '../../../src/activities/run/define-step.ts'
import { ownMachineFinding } from '../../../src/core/safety/own-machine.ts'
import { aBatchNode, aWorker, onHost } from '../../support/builders.ts'
import { specOf } from './change/attempts.ts'

it.each([
  ['a VM', 'refusal', {}],
  ['an SSH host', 'warning', { host: onHost() }],
])('if noderoll would take down %s on which it runs, the plan has a %s', (_, level, machine) => {
  expect(ownMachineFinding(aWorker('w-1', { machine }))).toMatchObject({ level, subject: 'w-1' })
})

it.each([
  [[], ['repair', 'skip']],
  [['w-1'], ['repair']],
])('advises --skip-node only if it does not contradict --node %j', (named, kinds) => {
  expect(ownMachineFinding(aWorker('w-1'), named).remedies?.map(({ kind }) => kind)).toEqual(kinds)
})

it.each([
  ['stops at its own VM', {}, 'roll', 'stopsOwnMachine'],
  ['lets its own SSH host reboot', { host: onHost() }, 'roll', undefined],
  ['lets its own VM return to service', {}, 'return', undefined],
] as const)('the check before a cordon %s', async (_, machine, how, code) => {
  const own = aWorker('w-1', { machine, node: { bootId: 'own' } })
  const step = { world: { bootId: 'own', isInCommand: true } } as Step
  const batch = { pool: own.pool, type: own.type, recovery: false, nodes: [aBatchNode(own, how)] }

  const finding = await ownMachineInBatch(step, specOf({}), { members: [own], outsiders: [] }, batch)

  expect(finding?.code).toBe(code)
})
