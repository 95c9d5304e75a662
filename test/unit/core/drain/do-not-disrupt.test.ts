import { expect, it } from 'vitest'
import { podVerdict } from '../../../../src/core/drain/filters.ts'
import { aPod, DRAIN_POLICY } from '../../../support/builders.ts'

const KARPENTER = 'karpenter.sh/do-not-disrupt'
const AUTOSCALER = 'cluster-autoscaler.kubernetes.io/safe-to-evict'
const FACTS = { daemonSets: new Set<string>(), silentSeconds: 0 }

it.each([
  [KARPENTER, 'true', 'Running', 'wait'],
  [KARPENTER, 'true', 'Succeeded', 'evict'],
  [KARPENTER, 'false', 'Running', 'evict'],
  [KARPENTER, '1h30m', 'Running', 'wait'],
  [KARPENTER, '30m', 'Running', 'evict'],
  [AUTOSCALER, 'false', 'Running', 'wait'],
  [AUTOSCALER, 'true', 'Running', 'evict'],
])('drain.doNotDisrupt for a pod of one hour with %s=%s that is %s: %s', (key, value, phase, kind) => {
  const pod = aPod({ annotations: { [key]: value }, phase, ageSeconds: 3600 })

  expect(podVerdict(pod, { ...DRAIN_POLICY, doNotDisrupt: 'wait' }, FACTS).kind).toBe(kind)
  expect(podVerdict(pod, DRAIN_POLICY, FACTS).kind).toBe('evict')
})
