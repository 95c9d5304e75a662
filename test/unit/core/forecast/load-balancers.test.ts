import { expect, it } from 'vitest'
import { settleAdvice } from '../../../../src/core/forecast/load-balancers.ts'

const BALANCED = { namespace: 'shop', name: 'web', selector: null, isLocal: false, hasBalancer: true }
const NODE_PORT = { ...BALANCED, name: 'admin', hasBalancer: false }

it.each([
  ['no Service', [], []],
  ['only a node port', [NODE_PORT], []],
  ['a load balancer beside a node port', [NODE_PORT, BALANCED], [{ code: 'loadBalancer', subject: 'shop/web' }]],
])('the advice to wait for load balancers, with %s', (_, services, findings) => {
  expect(settleAdvice(services)).toMatchObject(findings)
})
