import { expect } from 'vitest'

export const ALL = ['w-1', 'w-2', 'w-3']
export const CANARY = { stages: [{ nodes: 1, soak: '10m' }] }
export const REBOOT = { pools: { worker: {} }, reboot: true }
export const UNHEALTHY = 'WorkloadsUnhealthy'

export function saying(words: RegExp): unknown {
  return expect.stringMatching(words)
}
