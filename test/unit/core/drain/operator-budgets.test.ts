import { expect, it } from 'vitest'
import { operatorWarnings } from '../../../../src/core/drain/operator-budgets.ts'
import type { ObjectGate } from '../../../../src/core/model/gate.ts'
import { budgetOf } from './full-nodes.ts'

it('the plan names each operator once, with its own budgets', () => {
  const operators = new Map([
    [budgetOf('storage-1', 1, 0), 'InstanceManager.longhorn.io'],
    [budgetOf('db', 1, 0), 'Cluster.postgresql.cnpg.io'],
    [budgetOf('storage-2', 1, 0), 'InstanceManager.longhorn.io'],
  ])

  expect(operatorWarnings(operators)).toMatchObject([
    {
      subject: expect.stringMatching(/^shop\/storage-1\b.*shop\/storage-2$/),
      reason: expect.stringMatching(/longhorn/),
    },
    { subject: 'shop/db', reason: expect.stringMatching(/cnpg.*may be protecting data/) },
  ])
})

it.each([
  ['longhorn.io/v1beta2', null],
  ['postgresql.cnpg.io/v1', expect.stringContaining('add a gate')],
  ['v1', expect.stringContaining('add a gate')],
])('the advice for Longhorn, if the spec has a gate on %s', (apiVersion, remedy) => {
  const operators = new Map([[budgetOf('storage', 1, 0), 'InstanceManager.longhorn.io']])
  const gate = { objects: { apiVersion, resource: 'volumes' } } as ObjectGate

  expect(operatorWarnings(operators, [gate])).toMatchObject([{ remedy }])
})
