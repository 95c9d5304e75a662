import type { ContainerReport } from './container.ts'

export interface LogAnswer {
  readonly code: number
  readonly text: string
}

/**
 * What a kubelet answers to a request for a log. `logOf` gets the number of a run, from 0.
 * It keeps one dead container, and sends the status 200 before it asks the runtime for the log.
 * Source: Kubernetes, `validateContainerLogStatus` in pkg/kubelet/kubelet_pods.go, and `GetContainerLogs` in
 * pkg/kubelet/kuberuntime. test/cluster/crash-log.test.ts shows the same on a real kubelet.
 */
export function answerForLog(report: ContainerReport, isPrevious: boolean, logOf: (run: number) => string): LogAnswer {
  const { state, lastState, restartCount } = report
  const needsLastState = isPrevious || state.waiting !== undefined
  if (!needsLastState) return { code: 200, text: logOf(restartCount) }
  if (lastState.terminated === undefined) {
    const message = isPrevious ? 'previous terminated container not found' : 'container is waiting to start'
    return { code: 400, text: JSON.stringify({ kind: 'Status', code: 400, message }) }
  }
  if (state.terminated) return { code: 200, text: 'unable to retrieve container logs for containerd://03d37df4' }
  return { code: 200, text: logOf(state.running ? restartCount - 1 : restartCount) }
}
