import { resolve } from 'node:path'
import { NoderollError } from '../client/noderoll-error.js'
import type { CheckReport } from '../core/check/report.js'
import type { KubernetesAccess } from '../core/model/spec.js'
import { hasAdvice } from '../core/remedies/older-sentences.js'
import { DeadlineError, withDeadline } from '../ports/deadline.js'
import { PortError, portErrorKind } from '../ports/errors.js'
import { withSlowReads } from '../ports/slow-reads.js'
import { KubernetesApi } from '../providers/kubernetes/client/api.js'
import { Credentials } from '../providers/kubernetes/kubeconfig/credentials.js'
import { loadKubeConfig } from '../providers/kubernetes/kubeconfig/kubeconfig.js'
import { readForecast } from './read-forecast.js'

/** Each request has a much shorter limit for silence. */
const CHECK_MS = 900_000

export interface CheckOptions {
  /** A path. Default: `KUBECONFIG`, or `~/.kube/config`. */
  readonly kubeconfig?: string | undefined
  readonly context?: string | undefined
  /** Drains only these nodes, in this order. */
  readonly nodes?: readonly string[] | undefined
  /** Drains only the nodes with these labels, in the syntax of `kubectl -l`. */
  readonly selector?: string | undefined
}

export async function runCheck({ kubeconfig, context, nodes = [], selector }: CheckOptions): Promise<CheckReport> {
  const path = kubeconfig ? resolve(kubeconfig) : null
  const access: KubernetesAccess = { kind: 'kubeconfig', path, context: context || null, endpoints: [], namespace: '' }
  const asked = { context: contextOf(access), nodes, selector }
  const [api, end] = [new KubernetesApi(access), new AbortController()]
  try {
    return await withDeadline(CHECK_MS, end.signal, (signal) =>
      withSlowReads(signal, (patient) => readForecast(api, asked, patient).finally(() => end.abort())),
    )
  } catch (cause) {
    if (!(cause instanceof PortError || cause instanceof DeadlineError)) throw cause
    const message = `${cause.message}${adviceFor(cause, new Credentials(access).loginCommand)}`
    throw new NoderollError(portErrorKind(cause) === 'refused' ? 'refused' : 'unreachable', message, { cause })
  } finally {
    await api.close()
  }
}

function contextOf(access: KubernetesAccess): string {
  try {
    return loadKubeConfig(access).currentContext
  } catch (cause) {
    if (!(cause instanceof PortError)) throw cause
    throw new NoderollError('usage', cause.message.replace('kubernetes.context', '--context'), { cause })
  }
}

function adviceFor(error: Error, login: string): string {
  if (error instanceof PortError && error.status === 401)
    return `. Log in again, and test the login. To test it, run: ${login}`
  return hasAdvice(error.message) ? '' : '; check --context, and the network to the API server'
}
