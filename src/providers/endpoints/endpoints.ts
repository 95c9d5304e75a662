import { type Endpoint, type EndpointUse, endpointProblems, type NamedEndpoints } from '../../core/access/endpoints.ts'
import type { Problem } from '../../core/model/problem.ts'
import type { Deadline } from '../../ports/deadline.ts'
import type { Endpoints } from '../../ports/endpoints.ts'
import { PortError } from '../../ports/errors.ts'
import { queryPost, samplesIn } from './prometheus.ts'
import { mustSucceed, send } from './request.ts'
import { type Resolved, resolve, type Variables } from './resolve.ts'
import { slackPost } from './slack.ts'
import { signedPost, webhookAnswer } from './webhook.ts'

/** Returns a token of the worker's Azure identity. */
type AzureToken = (scope: string, signal: Deadline) => Promise<string>

export function httpEndpoints(
  named: NamedEndpoints = {},
  env: Variables = process.env,
  azureToken?: AzureToken,
): Endpoints {
  const known = new Map(Object.entries(named))
  return {
    check: (uses) => uses.flatMap(problemsOf),
    typeOf: (name) => known.get(name)?.type ?? null,
    async post(name, message, signal) {
      const endpoint = open(name, ['webhook'])
      return webhookAnswer(name, await send(endpoint, signedPost(endpoint, message), env, signal))
    },
    async postToSlack(name, message, signal) {
      mustSucceed(name, await send(open(name, ['slack']), slackPost(message), env, signal))
    },
    async query(name, promql, signal) {
      const endpoint = open(name, ['prometheus'])
      const token = endpoint.azureScope === null ? undefined : await azureToken?.(endpoint.azureScope, signal)
      return samplesIn(endpoint, await send(endpoint, queryPost(endpoint, promql, token), env, signal))
    },
  }

  /** Checks the name again, because any workflow in the Temporal namespace can run activities with any name. */
  function open(name: string, types: readonly Endpoint['type'][]): Resolved {
    const endpoint = known.get(name)
    if (endpoint !== undefined && types.includes(endpoint.type)) return resolve(name, endpoint, env)
    const why = endpointProblems([{ where: '', name, types }], named).map(({ what, fix }) => `${what}; ${fix}`)
    throw new PortError('refused', why.join(), { onlyHere: true })
  }

  function problemsOf(use: EndpointUse): Problem[] {
    const unknown = endpointProblems([use], named)
    if (unknown.length > 0) return unknown
    try {
      open(use.name, use.types)
      return []
    } catch (error) {
      if (!(error instanceof PortError)) throw error
      return [{ where: use.where, what: error.message, fix: 'correct this on each worker' }]
    }
  }
}
