import { type Remedy, risky } from '../findings/remedy.ts'
import { asSpecSelector, type PodRecord } from '../model/pods.ts'
import { atItsSource } from './at-its-source.ts'
import { isPromising } from './proof.ts'
import type { DeploymentRecord } from './start-first.ts'
export interface AwaitedMove {
  readonly deployment: DeploymentRecord
  readonly successor: PodRecord
}

const RECREATE = JSON.stringify({ spec: { strategy: { type: 'Recreate', rollingUpdate: null } } })

/** Returns the ways out for programs that cannot run twice. They look like those that the change has broken. */
export function forSingletons(moves: readonly AwaitedMove[], maySkip: boolean): Remedy[] {
  const suspects = moves.filter(
    ({ deployment, successor }) => deployment.replicas === 1 && successor.hasStarted && !isPromising(successor),
  )
  const crashing = suspects.filter(({ successor }) => successor.crash !== undefined)
  return [...(maySkip && crashing.length > 0 ? [skipAll(crashing)] : []), ...suspects.map(recreate)]
}

function recreate({ deployment: { name }, successor: { namespace } }: AwaitedMove): Remedy {
  return atItsSource(
    risky('relax', {
      text: `if Deployment ${namespace}/${name} cannot run twice, give it the strategy Recreate`,
      command: ['kubectl', 'patch', 'deployment', name, '-n', namespace, '--type=merge', '-p', RECREATE],
      risk: 'it is down until its new pod works',
    }),
  )
}

function skipAll(moves: readonly AwaitedMove[]): Remedy {
  const skip = moves.map(({ deployment, successor }) => asSpecSelector(successor.namespace, deployment.selector))
  const text = `if a new pod crashes only beside the old one, add ${skip.map((one) => JSON.stringify(one)).join(', ')} to workloads.skip`
  return risky('relax', { text, spec: { workloads: { skip } }, risk: 'it can stay down, unnoticed' })
}
