import { expect, it } from 'vitest'
import { ownMachineFinding } from '../../../src/core/safety/own-machine.js'
import { aWorker, onHost } from '../../support/builders.js'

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
