// Earlier releases have stored some facts only as text. Only the code that converts their records calls this file.

import { SPEC_OPTION } from '../findings/reader.ts'
import { type Remedy, SAME_ROLLOUT } from '../findings/remedy.ts'
import type { BatchNode } from '../model/batch.ts'
import type { NodeFailure } from '../model/last-stop.ts'
import type { OtherCause } from '../model/other-cause.ts'
import type { ErrorKind } from '../model/record.ts'

/** A failure stands first in the text. */
export function errorKindIn(lastError: string): ErrorKind {
  if (lastError.startsWith('cancelled by ')) return 'cancel'
  return /^(skipped|still in quarantine): /.test(lastError) ? 'leftOut' : 'failure'
}

const OTHER_CAUSES: readonly (readonly [string, OtherCause['cause']])[] = [
  ['Its pod template has changed meanwhile', 'newTemplate'],
  ['Its update is stuck', 'newTemplate'],
  ['After a restart, its new pods fail', 'restarted'],
  ['The change may not be the cause', 'failsElsewhere'],
]

/** Up to 0.13.0, only the reason of a failure had its doubts. */
export function withDoubts<F extends NodeFailure>(failure: F): F {
  if (failure.doubts !== undefined) return failure
  const judgements = failure.reason.split(/(?=\s\S+\/\S+ has \d+ of \d+ pods Ready)/).slice(1)
  const doubts = judgements.flatMap((text) => {
    const [, cause] = OTHER_CAUSES.find(([remark]) => text.includes(remark)) ?? []
    return cause === undefined ? [] : { workload: text.trim().split(' ')[0] ?? '', cause }
  })
  return doubts.length === 0 ? failure : { ...failure, doubts }
}

/** Up to 0.14.0, only the reason for its turn said that a node was a donor. */
export function withDonor(node: BatchNode): BatchNode {
  return node.why === 'moves its pods to the canary, and stays unchanged' ? { ...node, isDonor: true } : node
}

/** Up to 0.5.0, some commands had no place for the spec. */
export function withSpecOption(text: string): string {
  return text.replace(/\brun:? noderoll (?:release|undo)\b(?! -)/g, `$& ${SPEC_OPTION}`)
}

/** Up to 0.5.0, only the text said which remedy starts the rollout again. */
export function withWorkflows(remedies: readonly Remedy[]): readonly Remedy[] {
  if (remedies.some(({ workflow }) => workflow !== undefined)) return remedies
  const again = remedies.find((one) => one.command === undefined && /\bstart the [\w ]+ again\b/.test(one.text))
  return remedies.map((one) => (one === again ? { ...one, workflow: SAME_ROLLOUT } : one))
}

/** Up to 0.11.0, only the advice in a failure named the failed checks of the test pod. */
export function failedChecksIn(message: string): string[] | null {
  return message.match(/(?<=(?:add|,|and) test-pod\/)\w+/g)
}
