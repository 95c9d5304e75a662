import { expect, it } from 'vitest'
import { holdCommands } from '../../../src/core/findings/reader.ts'
import { remedyLines } from '../../../src/core/findings/remedy.ts'
import { nextSteps } from '../../../src/core/remedies/again.ts'
import { causesOf, sayCause } from '../../../src/core/remedies/causes.ts'
import { withWorkflows } from '../../../src/core/remedies/stored-sentences.ts'

const temporal = { cluster: 'prod', namespace: 'ops', taskQueue: 'noderoll', workflowId: 'my id' }
const failure = (node: string, why: string, outcome = 'cordoned') => ({ node, reason: `${node} ${why}`, outcome })

it.each([
  ['the same reason', failure('w-10', 'is off'), ['w-1 is off. State: cordoned. The same for w-10']],
  ['another reason', failure('w-2', 'is full'), ['w-1 is off. State: cordoned', 'w-2 is full. State: cordoned']],
  ['another state', failure('w-2', 'is off', 'back'), ['w-1 is off. State: cordoned', 'w-2 is off. State: back']],
])('a second node with %s', (_, second, said) => {
  expect(causesOf([failure('w-1', 'is off'), second], 'prod').map(sayCause)).toEqual(said)
})

it("gives a user of Temporal's tools the field of a remedy", () => {
  expect(
    remedyLines([{ kind: 'skip', text: 'skip w-1', spec: { skipNodes: ['w-1'] } }], {
      temporal: { ...temporal, fields: { skipNodes: ['w-3'] } },
    }),
  ).toEqual([
    'Next: skip w-1:',
    expect.stringMatching(/^ {2}temporal workflow start .* --input '\{"skipNodes":\["w-3","w-1"\]\}'$/),
  ])
})

it.each([
  ['approval', `update execute --name approve --input '{"stage":"worker/2/ab","by":"NAME"}'`],
  ['pause', 'signal --name resume'],
  ['soak', 'signal --name cancel'],
] as const)('gives that user the command that ends a hold of the kind %s', (kind, command) => {
  const hold = { kind, reason: '', since: '', until: null, command: 'noderoll', stage: 'worker/2/ab' }
  expect(holdCommands(hold, { temporal })).toEqual([
    `temporal workflow ${command} --namespace ops --workflow-id 'my id'`,
  ])
})

it('finds the retry in a result of version 0.5.0', () => {
  const remedies = [{ kind: 'repair', text: 'fix the cause, then start the same rollout again' }] as const
  const command = ['noderoll', 'run']
  expect(
    nextSteps({ cluster: 'prod', state: 'Alert', failed: [], remedies: withWorkflows(remedies) }, command),
  ).toMatchObject([{ command }])
})
