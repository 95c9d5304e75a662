// `noderoll drain`, as deploy/terraform calls it. Terraform deletes the old pool after exit code 0.

import { z } from 'zod'
import { beginReplacement, endReplacement } from '../local/terraform-module.ts'
import type { DrainOptions } from './input/drain-options.ts'
import type { GlobalOptions } from './input/options.ts'
import { EXIT, type ExitCode } from './output/exit-codes.ts'
import { createOutput } from './output/output.ts'

const MODULE = z.object({
  id: z.guid(),
  firstPlan: z.iso.datetime().nullish(),
  replaces: z.array(z.string()).nullish(),
})

export async function moveForTerraform(
  { terraform, selector = '', to = '', ...options }: GlobalOptions & DrainOptions & { readonly terraform: string },
  kubernetes: unknown,
  move: (selector: string) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { id, firstPlan, replaces } = MODULE.parse(JSON.parse(terraform))
  const firstPlanMs = firstPlan ? Date.parse(firstPlan) : undefined
  const call = { module: id, selector, to, firstPlanMs, replaces: replaces ?? undefined }
  const replaced = await beginReplacement(kubernetes, call)
  const output = createOutput(options.output, options.knownSpec)
  if ('refusal' in replaced) {
    output.note([`noderoll: no pod was moved: ${replaced.refusal}.`, ...(replaced.question ?? [])].join('\n'))
    return EXIT.refused
  }
  if ('nothingToMove' in replaced) output.note(`noderoll: nothing to move: ${replaced.nothingToMove}.`)
  const code = 'move' in replaced ? await move(replaced.move) : EXIT.done
  if (code === EXIT.done) await endReplacement(kubernetes, call)
  return code
}
