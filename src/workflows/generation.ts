import { patched, proxySinks } from '@temporalio/workflow'
import { GENERATION_MARKER, type HandOverSinks } from '../api/generation.ts'

/** Workflow code cannot end a run that it cannot replay. So it asks its worker for the hand-over, and fails the task. */
export function ofThisGeneration<A extends unknown[], T>(run: (...input: A) => T): (...input: A) => T {
  return (...input) => {
    if (patched(GENERATION_MARKER)) return run(...input)
    proxySinks<HandOverSinks>().noderoll.handOver()
    throw new Error('another version of noderoll has begun this workflow. To read it, run: noderoll report')
  }
}
