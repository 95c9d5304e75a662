// `noderoll drain`, as deploy/terraform calls it. Terraform deletes the old pool after exit code 0.

import { z } from 'zod'
import { matches } from '../core/cluster/drain-roles.ts'
import { replacedBy, UNFINISHED_MOVE } from '../core/cluster/replaced-pools.ts'
import type { NodeRecord } from '../core/model/node.ts'
import { readCluster } from '../local/init/read-cluster.ts'
import { portErrorKind } from '../ports/errors.ts'
import { inParallel } from '../ports/in-parallel.ts'
import { kubernetes as kubernetesField } from '../spec/fields.ts'
import type { DrainOptions } from './input/drain-options.ts'
import type { GlobalOptions } from './input/options.ts'
import { EXIT, type ExitCode } from './output/exit-codes.ts'
import { createOutput } from './output/output.ts'

const MODULE = z.object({
  id: z.guid(),
  firstPlan: z.iso.datetime().nullish(),
  replaces: z.array(z.string()).nullish(),
})
const LABELS_AT_ONCE = 10

export async function moveForTerraform(
  { terraform, selector = '', to = '', ...options }: GlobalOptions & DrainOptions & { readonly terraform: string },
  kubernetes: unknown,
  move: (selector: string) => Promise<ExitCode>,
): Promise<ExitCode> {
  const [{ id, firstPlan, replaces }, access] = [MODULE.parse(JSON.parse(terraform)), kubernetesField.parse(kubernetes)]
  const label = (isDue: (node: NodeRecord) => boolean, value: string | null): Promise<unknown> =>
    readCluster(access, async ({ cluster }, signal) => {
      const due = (await cluster.nodes(signal)).filter(
        (one) => isDue(one) && (one.labels[UNFINISHED_MOVE] ?? null) !== value,
      )
      return inParallel(due, LABELS_AT_ONCE, ({ name }) =>
        cluster.patchNode(name, '', { labels: { [UNFINISHED_MOVE]: value } }, signal).catch((error) => {
          if (portErrorKind(error) !== 'notFound') throw error
        }),
      )
    })
  const replaced = await readCluster(access, async ({ cluster }, signal) => {
    const firstPlanMs = firstPlan ? Date.parse(firstPlan) + (await cluster.secondsAhead(signal)) * 1000 : undefined
    const call = { module: id, selector, to, firstPlanMs, replaces: replaces ?? undefined }
    return replacedBy(call, await cluster.nodes(signal))
  })
  if (replaced.isNew) await label(matches(to), id)
  const output = createOutput(options.output, options.knownSpec)
  if ('refusal' in replaced) {
    output.note([`noderoll: no pod was moved: ${replaced.refusal}.`, ...(replaced.question ?? [])].join('\n'))
    return EXIT.refused
  }
  if ('nothingToMove' in replaced) output.note(`noderoll: nothing to move: ${replaced.nothingToMove}.`)
  const code = 'move' in replaced ? await move(replaced.move) : EXIT.done
  if (code === EXIT.done) await label((node) => matches(to)(node) || node.labels[UNFINISHED_MOVE] === id, null)
  return code
}
