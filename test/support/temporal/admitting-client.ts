import type { Client } from '@temporalio/client'

/** Answers the query `admission` in place of a workflow. A step asks it only if it is slow. */
export const ADMITS = {
  withAbortSignal: (_signal: AbortSignal, ask: () => unknown) => ask(),
  workflow: { getHandle: () => ({ query: async () => ({ kind: 'yes' }) }) },
} as unknown as Client
