import { expect, it } from 'vitest'
import type { ExternalService } from '../../../../src/core/drain/routes.ts'
import { settleFindings } from '../../../../src/core/forecast/load-balancers.ts'
import type { RolloutSpec } from '../../../../src/core/model/spec.ts'
import { aPod, DRAIN_POLICY } from '../../../support/builders.ts'

const POD = aPod({ labels: { app: 'web' } })
const selecting = (app: string): ExternalService['selector'] => ({ matchLabels: { app }, matchExpressions: [] })
const LOCAL = { namespace: 'shop', name: 'web', selector: selecting('web'), isLocal: true, hasBalancer: true }
const CLUSTER = { ...LOCAL, isLocal: false }
const ROLLOUT = { drain: { ...DRAIN_POLICY, timeoutSeconds: 900 } }
const DRAIN = { ...ROLLOUT, job: { drain: {} } } as Pick<RolloutSpec, 'drain' | 'job'>

const WAITS = {
  reason: 'load balancers get up to 60 s to stop using each node with a pod of Service shop/web',
  remedy: null,
}
const ADVISES = {
  reason: 'any node that stops can lose requests for Service shop/web',
  remedy: 'To wait on each node, set drain.loadBalancerSettle',
}

it.each([
  ['only a node port', { ...CLUSTER, hasBalancer: false }, ROLLOUT, []],
  ['the policy Local', LOCAL, ROLLOUT, [WAITS]],
  ['the policy Local, and its pods on other nodes', { ...LOCAL, selector: selecting('other') }, ROLLOUT, []],
  ['the policy Local, and no selector', { ...LOCAL, selector: null }, ROLLOUT, [ADVISES]],
  ['the policy Cluster', CLUSTER, ROLLOUT, [WAITS, ADVISES]],
  ['the policy Local, in a drain', LOCAL, DRAIN, [WAITS]],
  ['the policy Cluster, in a drain', CLUSTER, DRAIN, []],
])('the plan on load balancers, for a Service with %s', (_, service, spec, findings) => {
  expect(settleFindings([service], [POD], spec)).toMatchObject(findings)
})
