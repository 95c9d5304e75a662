import { type AccessToken, DefaultAzureCredential, type TokenCredential } from '@azure/identity'
import { isInNoProxy } from '../../http/proxy-variables.ts'
import { answerWithin, type Deadline } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'
import { type AzureEnvironment, azureEnvironment } from './environment.ts'
import { trustOnly } from './trust.ts'

type Variables = Readonly<Record<string, string | undefined>>

const TOKEN_MS = 15_000
const RENEW_BEFORE_MS = 300_000
const PUBLIC_AUTHORITY = 'https://login.microsoftonline.com'

/** A managed identity gets its tokens from the machine itself. A proxy would return the tokens of its own machine. */
const ON_THIS_MACHINE = ['169.254.169.254', 'localhost', '127.0.0.1']

/** The worker's Azure identity. Call it before creating a client, because the SDK reads `NO_PROXY` only once. */
export function workerCredential({ endpoint, ca }: AzureEnvironment): TokenCredential {
  process.env.NO_PROXY = noProxyForSdk(endpoint, process.env)
  return new DefaultAzureCredential(trustOnly(ca))
}

/** Adds the hosts that Azure's SDK must reach directly. It knows no `*`, and no domain without a leading dot. */
export function noProxyForSdk(endpoint: string, env: Variables): string {
  const servers = [endpoint, env.AZURE_AUTHORITY_HOST || PUBLIC_AUTHORITY].filter((url) => URL.canParse(url))
  const exempt = servers.map((url) => new URL(url)).filter((url) => isInNoProxy(url, env))
  // App Service and Container Apps have their own address for these tokens.
  if (URL.canParse(env.IDENTITY_ENDPOINT ?? '')) exempt.push(new URL(env.IDENTITY_ENDPOINT ?? ''))
  const listed = (env.NO_PROXY || env.no_proxy || '').split(',').filter((entry) => entry !== '')
  return [...new Set([...listed, ...ON_THIS_MACHINE, ...exempt.map(({ hostname }) => hostname)])].join()
}

/** The tokens of the worker's identity. Keeps each until shortly before it expires, because `az` is slow. */
export class AzureTokens {
  readonly #tokens = new Map<string, AccessToken>()
  #credential: TokenCredential | undefined

  async get(scope: string, signal: Deadline): Promise<string> {
    const known = this.#tokens.get(scope)
    if (known !== undefined && known.expiresOnTimestamp - Date.now() > RENEW_BEFORE_MS) return known.token
    try {
      this.#credential ??= workerCredential(azureEnvironment(process.env))
      const credential = this.#credential
      const token = await answerWithin(TOKEN_MS, signal, (abortSignal) => credential.getToken(scope, { abortSignal }))
      if (token === null) throw new Error('Azure returned none')
      this.#tokens.set(scope, token)
      return token.token
    } catch (cause) {
      signal.throwIfAborted()
      const why = (cause as Error).message.replace(/\s+/g, ' ')
      const message = `could not get a token for the worker's Azure identity: ${why}; check this identity (docs/azure.md)`
      throw new PortError('unreachable', message, { cause })
    }
  }
}
