import { USUAL_NODE_SECONDS } from './node-times.ts'

const CHOICES_PER_NODE = 20
const GROWTH = 1.25

/**
 * Returns when to choose again while workloads keep slots free. Each choice adds to the history, so the pause grows
 * with the number of choices that have started no node.
 */
export function secondsUntilNextChoice(choicesInVain: number, nodeSeconds: number = USUAL_NODE_SECONDS): number {
  const first = Math.max(1, Math.min(nodeSeconds, USUAL_NODE_SECONDS) / CHOICES_PER_NODE)
  return Math.min(first * GROWTH ** choicesInVain, USUAL_NODE_SECONDS)
}
