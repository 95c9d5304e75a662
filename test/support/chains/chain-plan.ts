import * as fc from 'fast-check'

export const CLOUD_WAYS = ['restart', 'replace', 'powerCycle', 'replace without surge', 'reimage'] as const
export const SSH_WAYS = ['services', 'reboot'] as const
export type ChainWay = (typeof CLOUD_WAYS | typeof SSH_WAYS)[number]

/** Picks one of the keys. Each value is the weight of its key. */
function weighted<T extends string>(weights: Record<T, number>): fc.Arbitrary<T> {
  return fc.constantFrom(...(Object.keys(weights) as T[]).flatMap((key) => Array<T>(weights[key]).fill(key)))
}

const ATTEMPT = fc.record({
  command: weighted({ same: 9, limit: 3, 'no pools': 1, 'other pool': 1, reboot: 1, undo: 2 }),
  interruption: weighted({ none: 9, cancel: 1, 'cancel now': 1, 'native cancel': 1, terminate: 2, refusal: 1 }),
  /** The interruption comes before the step with this number, counted from the first choice of nodes. */
  at: fc.integer({ min: 1, max: 16 }),
  atApproval: weighted({ approve: 3, cancel: 1, terminate: 1, 'time out': 1 }),
  /** If true, the operator releases the Lease of a terminated rollout first. */
  releasesFirst: fc.boolean(),
  /** What other people do after this rollout, and during it, before the step with the number `meanwhileAt`. */
  afterwards: weighted({ nothing: 3, restart: 3, deploy: 1, scaling: 1, 'one crash': 1, 'weeks pass': 3 }),
  meanwhile: weighted({ nothing: 3, restart: 1, deploy: 1, scaling: 1, 'one crash': 2 }),
  meanwhileAt: fc.integer({ min: 1, max: 24 }),
})

const CHAIN = fc.record({
  size: fc.constantFrom(3, 3, 3, 4),
  atOnce: fc.constantFrom(1, 1, 2),
  bootMs: fc.constantFrom(0, 0, 300),
  fault: weighted({
    none: 10,
    'boots too slowly': 1,
    'node is never Ready': 2,
    'DaemonSet crashes': 2,
    'Deployment crashes': 2,
    'DaemonSet has a crash loop': 1,
    'Deployment has a crash loop': 2,
    'nodes are cut off': 2,
    'node fails later': 2,
    'DaemonSet crashes later': 2,
    'disk fills later': 2,
    'hook refuses': 2,
    'gate fails': 2,
  }),
  rules: fc.subarray(['canary soak', 'approval', 'last soak', 'hooks', 'gate'] as const, { maxLength: 3 }),
  life: fc.subarray(
    [
      'broken critical pod',
      'broken replica',
      'dead node',
      'local database',
      'strict budget',
      'old crash loop',
      'unrelated outage',
    ] as const,
    { maxLength: 3 },
  ),
  attempts: fc.array(ATTEMPT, { minLength: 2, maxLength: 4 }),
  ending: weighted({ repair: 3, undo: 2, 'corrected settings': 1 }),
})

type ValueOf<A> = A extends fc.Arbitrary<infer T> ? T : never
export type Attempt = ValueOf<typeof ATTEMPT>
export type ChainPlan = ValueOf<typeof CHAIN> & { readonly way: ChainWay; readonly slowStart?: boolean }
export type Fault = ChainPlan['fault']

/** A gate is read after the last node only in a soak. Without one, a rollout can be done before the gate fails. */
const NEEDED_RULES: Partial<Record<Fault, ChainPlan['rules']>> = {
  'hook refuses': ['hooks'],
  'gate fails': ['gate', 'last soak'],
}

/** Returns the same plan for the same seed and number, however many chains run. */
export async function planChain(seed: number, number: number, ways: readonly ChainWay[]): Promise<ChainPlan> {
  // The first values of neighbouring seeds are alike, so take a later one.
  const plan = (await fc.sample(fc.noBias(CHAIN), { seed: seed * 100_003 + number, numRuns: 3 }))[2]
  const way = ways[number % ways.length]
  if (plan === undefined || way === undefined) throw new Error(`there is no chain ${number}`)
  const size = plan.life.includes('dead node') ? 4 : plan.size
  const slowStart = Math.floor(number / ways.length) % 2 === 1
  // Beside a bad change, the test could not tell which of the two has stopped a rollout.
  const life = plan.life.filter((one) => one !== 'unrelated outage' || plan.fault === 'none')
  return {
    way,
    ...plan,
    life,
    size,
    slowStart,
    rules: [...new Set([...plan.rules, ...(NEEDED_RULES[plan.fault] ?? [])])],
  }
}

/** Returns the app with one pod on each node: the Deployment `web`, or the DaemonSet `agent`. */
export function mainAppOf({ fault }: ChainPlan): 'web' | 'agent' {
  return fault.startsWith('Deployment') ? 'web' : 'agent'
}

export function sayPlan({ way, size, atOnce, fault, rules, life, bootMs, slowStart }: ChainPlan): string {
  const boots = bootMs > 0 ? ', slow boots' : ''
  return `${way}, ${size} nodes, ${atOnce} at once${slowStart ? ' after a slow start' : ''}${boots}; fault: ${fault}; rules: ${rules.join(', ') || 'none'}; life: ${life.join(', ') || 'tidy'}`
}
