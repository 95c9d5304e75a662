import { expect, it } from 'vitest'
import { planQuestion } from '../../../src/cli/output/plan-summary.ts'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { type EffectCode, impact } from '../../../src/core/findings/effects.ts'
import { listsOf } from '../../../src/core/findings/lists.ts'
import { aWorker } from '../../support/builders.ts'
import { asking, planFor } from '../cli/plans.ts'

const RESIZE = planFor({ members: [aWorker('w-1')], pools: [asking('worker', { offerings: ['large'] })] })

it.each<[EffectCode, RegExp, RegExp]>([
  ['workloadDown', /Outages: 1 workload\s+- it happens/, /1 workload will go down/],
  ['majorityOnOneNode', /Outages: 1 workload\s+- it happens/, /1 workload .*go down/],
  ['emptyDirErased', /Data\s+- it happens/, /shop\/db/],
  ['dataLeftBehind', /Data\s+- it happens/, /shop\/db/],
  ['jobEnds', /Attention\s+- it happens/, /of prod\?$/],
])('the plan and its question agree on %s', (code, inPlan, inQuestion) => {
  const plan = { ...RESIZE, ...listsOf([impact(code, 'StatefulSet shop/db', 'it happens')]) }

  expect(planText(plan)).toMatch(inPlan)
  expect(planQuestion(plan, '')).toMatch(inQuestion)
})
