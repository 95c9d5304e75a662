import { expect } from 'vitest'
import type { LifeEvent } from '../story.ts'

export const ALL = ['w-1', 'w-2', 'w-3']
export const CANARY = { stages: [{ nodes: 1, soak: '10m' }] }
export const REBOOT = { pools: { worker: {} }, reboot: true }
export const UNHEALTHY = 'WorkloadsUnhealthy'

export function saying(words: RegExp): unknown {
  return expect.stringMatching(words)
}

/** A PDB that can never allow an eviction blocks a drain only if it comes after the start. */
export function lateBudget(app: string, firstNode: string): LifeEvent {
  return { what: 'add budget', app, after: `${firstNode} is cordoned` }
}
