import { parse } from 'yaml'
import { usualLimit } from '../../src/core/pools/usual-limit.ts'
import { specText } from '../../src/local/init/spec-text.ts'

/** The spec that `init` writes for the virtual cluster. A new VM size stands for the update. */
export function specOfInit(nodeCount: number, poolSettings: object = {}): object {
  const select = { kind: 'labels', labels: { pool: 'worker' } } as const
  const written = parse(
    specText({
      cluster: 'lab',
      kubernetes: { context: 'lab' },
      machines: { provider: 'simulated', options: { url: 'http://unused.invalid', cluster: 'lab' }, advice: [] },
      pools: [{ name: 'worker', type: 'worker', select, machines: [], isSuggestion: false }],
      hasOneControlNode: false,
      lacksSettings: false,
      warnings: [],
    }),
  )
  const worker = { ...written.pools.worker, offering: 'large', maxUnavailable: usualLimit(nodeCount), ...poolSettings }
  return { ...written, pools: { worker } }
}
