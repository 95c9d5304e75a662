import { counted, sayNames } from '../text/lists.ts'

/** A workload that ends a successful rollout with fewer available pods than it should have. */
export interface LostPods {
  /** For example `Deployment shop/web`. */
  readonly workload: string
  /** How many pods it lacks, apart from those that were broken before the change. */
  readonly lost: number
  readonly ready: number
  readonly wanted: number
}

/** Continues a sentence about a successful rollout. Empty if no pod is lost. */
export function butLostPods(all: readonly LostPods[] = []): string {
  const pods = all.reduce((sum, { lost }) => sum + lost, 0)
  const names = all.map(({ workload }) => workload)
  return pods === 0
    ? ''
    : `, but ${sayNames(names, 2)} ${names.length === 1 ? 'has' : 'have'} lost ${counted(pods, 'pod')}`
}
