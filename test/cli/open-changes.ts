import type { Acceptance, OpenChange } from '../../src/client/index.ts'

export const OPEN_CHANGE: OpenChange = {
  pool: 'worker',
  kind: 'settings',
  since: '2026-01-02T03:00:00.000Z',
  isUndone: false,
  changed: { count: 1, names: ['w-1'] },
  lacks: ['2 more nodes: w-2, w-3'],
  otherLacks: [],
  canUndo: true,
}

export const FAILURE = {
  id: '5f3a9c1e',
  type: 'WorkloadsUnhealthy',
  message: 'shop/web has 1 of 2 pods Ready',
  at: '2026-01-02T03:30:00.000Z',
}

export const FAILED_CHANGE: OpenChange = { ...OPEN_CHANGE, failure: FAILURE }

export const ACCEPTANCE: Acceptance = {
  id: FAILURE.id,
  failure: FAILURE.message,
  by: 'ada',
  reason: 'not in use',
  at: '2026-01-02T04:00:00.000Z',
}
