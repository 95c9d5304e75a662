import type { PipelinePolicy, TlsSettings } from '@azure/core-rest-pipeline'
import { secureContextOf } from '../../http/secure-context.ts'

interface Trust {
  readonly tlsOptions?: TlsSettings
  readonly additionalPolicies?: { policy: PipelinePolicy; position: 'perCall' }[]
}

/** Options that make an Azure client trust only the given CAs. Null means the default CAs of Node.js. */
export function trustOnly(ca: readonly string[] | null): Trust {
  if (ca === null) return {}
  const secureContext = secureContextOf({ ca: ca.join('\n') })
  const policy: PipelinePolicy = {
    name: 'trustOnly',
    sendRequest: (request, next) => {
      request.requestOverrides = { ...request.requestOverrides, secureContext }
      return next(request)
    },
  }
  // The SDK passes `tlsOptions` to an `https.Agent`, which accepts more than their type lists.
  const tlsOptions = { secureContext } as TlsSettings
  // Behind `HTTPS_PROXY`, the SDK ignores `tlsOptions`. For managed identities, it ignores `additionalPolicies`.
  return { tlsOptions, additionalPolicies: [{ policy, position: 'perCall' }] }
}
