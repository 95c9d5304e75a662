import { failure } from '../../api/failures.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import { isMove, MOST_DRAINED } from '../../core/model/node-drain.ts'
import { sayNames } from '../../core/text/lists.ts'
import { whyNotFree } from '../../core/uncordon/other-jobs.ts'
import { returningNames } from '../../core/uncordon/selection.ts'
import { uncordonRightsRefusals } from '../../ports/drain-rights.ts'
import { defineStep } from '../run/define-step.ts'
import { expectedTest } from './expected-test.ts'

/** Has all refusals of an uncordon, and changes no node. */
export const findReturning = defineStep<'findReturning'>(
  { does: 'uncordon nodes of', refusedAs: 'NotAllowed' },
  async ({ spec }, step) => {
    const [{ cluster, records }, { signal }, asked] = [step.connections, step.attempt, spec.job?.drain ?? {}]
    const [lacking] = await uncordonRightsRefusals(step.connections, spec.target.kubernetes.namespace, signal)
    if (lacking) throw failure('NotAllowed', sayFinding(lacking))

    const [nodes, { value: record }] = await Promise.all([cluster.nodes(signal), records.read(signal)])
    const last = record.lastDrain && !isMove(record.lastDrain) ? record.lastDrain : null
    const [names, drained] = [returningNames(asked, nodes, last), last?.nodes.names ?? []]
    const sources = nodes.filter(({ name }) => names.includes(name))
    // A maintenance may replace a Node. Any other unknown name is a mistake.
    const unknown = names.filter((name) => !drained.includes(name) && !sources.some((node) => node.name === name))
    if (names.length === 0 || unknown.length > 0) {
      const why = unknown.length > 0 ? `there is no node ${sayNames(unknown)}` : `no node has ${asked.selector}`
      throw failure('InvalidSpec', `${why}; to see all nodes, run: kubectl get nodes --show-labels`)
    }
    if (names.length > MOST_DRAINED)
      throw failure('InvalidSpec', `${names.length} nodes have ${asked.selector}; choose at most ${MOST_DRAINED}`)
    const [busy] = sources.flatMap((node) => whyNotFree(node) ?? [])
    if (busy) throw failure('ClusterBusy', busy)
    return { names, drained: asked.names ?? drained, test: await expectedTest(step, spec, nodes, names) }
  },
)
