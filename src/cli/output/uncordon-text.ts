import { styleText } from 'node:util'
import type { ReturningNode, UncordonResult } from '../../api/uncordon.ts'
import type { Reader } from '../../core/findings/reader.ts'
import { remedyLines } from '../../core/findings/remedy.ts'
import { withoutKind } from '../../core/model/workload-state.ts'
import { sayNames } from '../../core/text/lists.ts'
import { capitalized } from '../../core/text/sentences.ts'
import { paragraphs } from './layout.ts'

/** The failed nodes come last, next to the advice. */
export function uncordonText({ cluster, nodes, remedies }: UncordonResult, reader: Reader): string {
  const sorted = nodes.toSorted((a, b) => Number(a.error !== undefined) - Number(b.error !== undefined))
  const lines = sorted.flatMap((node) => {
    const [first = '', ...others] = linesOf(node)
    return [
      styleText(node.state === 'inService' ? 'green' : 'red', `${cluster}: ${first}`),
      ...others.map((one) => `  ${one}`),
    ]
  })
  return paragraphs(lines, remedyLines(remedies, reader)).join('\n')
}

function linesOf({ name, state, isCordoned, hasRebooted, workloads = [], warnings, error }: ReturningNode): string[] {
  if (state === 'inService')
    return [
      `${name} is in service${hasRebooted ? ' after its reboot' : '. noderoll has seen no reboot'}.`,
      ...(workloads.length > 0 ? [`Running there: ${sayNames(workloads.map(withoutKind), workloads.length)}.`] : []),
      ...warnings.map((one) => `${capitalized(one)}.`),
    ]
  const cordon = isCordoned === undefined ? '' : isCordoned ? ', and is cordoned' : ', and is not cordoned'
  return error ? [`${name} has failed${cordon}.`, capitalized(error.message)] : [`${name} is not checked${cordon}.`]
}
