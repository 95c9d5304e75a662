import { expect, it } from 'vitest'
import { planQuestion } from '../../../src/cli/output/plan-summary.js'
import { planText } from '../../../src/cli/output/plan-text.js'
import { type EffectCode, impact } from '../../../src/core/findings/effects.js'
import { listsOf } from '../../../src/core/findings/lists.js'
import { aWorker } from '../../support/builders.js'
import { asking, planFor } from '../cli/plans.js'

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
