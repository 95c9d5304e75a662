import type { Dice } from '../dice.ts'
import type { Step, Year } from './step.ts'

/** Puts drains between the steps of a year. A drained node returns at once, or after the next job. */
export function withDrains(year: Year, { chance, pick }: Dice): Year {
  let workers = year.sizes.map((_, at) => `w-${at + 1}`).slice(year.control)
  const steps = year.steps.flatMap((step, at): Step[] => {
    const node = pick(...workers)
    if (step.do === 'remove' || step.do === 'rename') workers = workers.filter((one) => one !== step.node)
    if (step.do === 'add' || step.do === 'rename') workers.push('to' in step ? step.to : step.node)
    if (at === 0 || 'node' in step || !chance(0.2)) return [step]
    const [drain, uncordon]: [Step, Step] = [
      { do: 'drain', node },
      { do: 'uncordon', node },
    ]
    return chance(0.3) ? [drain, step, uncordon] : [drain, uncordon, step]
  })
  return { ...year, steps }
}
