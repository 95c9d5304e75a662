// Draws two pools and their workloads. Thirty seeds in a row cross each topic with each variant.

import { diceOf } from '../../test/stories/dice.ts'
import type { RandomPools } from './pools.ts'
import { randomNeeds, TOPICS, VARIANTS } from './random-needs.ts'
import { randomRules } from './random-rules.ts'

const ALL = [...TOPICS, 'rules', 'rules'] as const

export function randomPools(seed: number): RandomPools & { readonly title: string; readonly isAdmin: boolean } {
  const dice = diceOf(seed)
  const topic = ALL[seed % ALL.length] ?? 'rules'
  const variant = VARIANTS[Math.floor(seed / ALL.length) % VARIANTS.length] ?? 'good'
  const isAdmin = dice.pick(true, false)
  const drawn = topic === 'rules' ? randomRules(seed, dice) : randomNeeds(seed, dice, topic, variant)
  const title = [topic, ...(topic === 'rules' ? [] : [variant]), isAdmin ? 'administrator' : 'smallest role'].join(', ')
  return { ...drawn, title, isAdmin }
}
