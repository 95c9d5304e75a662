import type https from 'node:https'
import type { KubeConfig } from '@kubernetes/client-node'
import type { Dispatcher } from 'undici'
import type { KubernetesAccess } from '../../../core/model/spec.ts'
import { inShell } from '../../../core/text/shell-word.ts'
import { agentFor, type Route } from '../../../http/connector.ts'
import { isInNoProxy, proxyFromVariables } from '../../../http/proxy-variables.ts'
import { answerWithin } from '../../../ports/deadline.ts'
import { PortError } from '../../../ports/errors.ts'
import { PATIENCE_MS } from '../client/call.ts'
import { ContextConfig, impersonationOf, type Leniency } from './context-config.ts'
import { PLUGIN_MS, PluginError } from './exec-plugin.ts'
import { checkServer, kubeconfigVersion, loadKubeConfig, refused } from './kubeconfig.ts'
import { ownLogin } from './own-login.ts'

/** The server addresses, credentials and connections for API requests. */
export interface Session {
  /** Base URLs of the API servers. The server from the kubeconfig comes first. */
  readonly servers: readonly string[]
  readonly headers: Readonly<Record<string, string | string[]>>
  /** True if the connections trust only the CA in the kubeconfig, not the public CAs. */
  readonly hasOwnCa: boolean
  readonly dispatcher: Dispatcher
}

/** noderoll closes idle connections before load balancers do, so that writes rarely use a closed connection. */
const KEEP_ALIVE_MS = 20_000

const NO_FILE = 'noderoll cannot read a credential file that the kubeconfig lists; check its path and permissions'

const OF_COMMAND = new Map<string, Credentials>()

/** The clients of a command share one login, so that its plugin runs, and asks, only once. */
export function credentialsFor(access: KubernetesAccess): Credentials {
  const key = JSON.stringify(access)
  const credentials = OF_COMMAND.get(key) ?? new Credentials(access)
  if (ownLogin()) OF_COMMAND.set(key, credentials)
  return credentials
}

/**
 * Provides the credentials and connections for API requests. noderoll manages its own connections, because the library
 * client-node opens a new one for every request.
 */
export class Credentials {
  readonly #access: KubernetesAccess
  readonly #leniency: Leniency
  #config: KubeConfig | null = null
  #version = ''
  #isStale = false
  #connections: { readonly key: string; readonly dispatcher: Dispatcher } | null = null
  #underWay: Promise<Session> | null = null

  constructor(access: KubernetesAccess, leniency: Leniency = ownLogin() ?? {}) {
    this.#access = access
    this.#leniency = leniency
  }

  /** Call this for every request, because tokens expire. Simultaneous requests share one run of the exec plugin. */
  session(): Promise<Session> {
    this.#underWay ??= this.#apply().finally(() => {
      this.#underWay = null
    })
    return this.#underWay
  }

  /** Call this after the API server has rejected the credentials. The next request then reads the kubeconfig again. */
  forget(): void {
    this.#isStale = true
  }

  /** Runs the plugin as noderoll does, but shows its questions and errors. */
  get loginCommand(): string {
    const { path, context } = this.#access.kind === 'kubeconfig' ? this.#access : { path: null, context: null }
    const file = path === null ? '' : ` --kubeconfig ${inShell(path)}`
    return `kubectl get nodes${file}${context === null ? '' : ` --context ${inShell(context)}`}`
  }

  /** Returns the proxy for a single machine of the cluster. NO_PROXY can exempt the machine also from `proxy-url`. */
  proxyTo(url: URL): string | null {
    return isInNoProxy(url, process.env) ? null : this.#proxyTo(url, this.#load().getCurrentCluster()?.proxyUrl ?? null)
  }

  async close(): Promise<void> {
    const connections = this.#connections
    this.#connections = null
    await connections?.dispatcher.destroy()
  }

  #proxyTo(url: URL, proxyUrl: string | null): string | null {
    // A pod reaches its own cluster directly. Its proxy variables are for the cloud.
    return this.#access.kind === 'inCluster' ? null : (proxyUrl ?? proxyFromVariables(url, process.env))
  }

  async #apply(): Promise<Session> {
    const config = this.#load()
    const cluster = config.getCurrentCluster()
    if (cluster === null) throw refused('the current context of the kubeconfig has no cluster')
    const options: https.RequestOptions = {}
    await addCredentials(config, options, this.loginCommand)
    for (const endpoint of this.#access.endpoints) checkServer(endpoint)
    const servers = [cluster.server, ...this.#access.endpoints].map((server) => server.replace(/\/+$/, ''))
    const isUnverified = config instanceof ContextConfig && config.isUnverified
    const { as, asGroups } = ownLogin() ?? {}
    return {
      servers: [...new Set(servers)],
      headers: {
        ...options.headers,
        ...impersonationOf({ as, 'as-groups': asGroups && [...asGroups] }),
      } as Session['headers'],
      hasOwnCa: options.ca !== undefined,
      dispatcher: this.#dispatcher(options, cluster.proxyUrl ?? null, isUnverified),
    }
  }

  #load(): KubeConfig {
    const version = kubeconfigVersion(this.#access)
    if (this.#config !== null && !this.#isStale && version === this.#version) return this.#config
    try {
      this.#config = loadKubeConfig(this.#access, this.#config?.currentContext, this.#leniency)
    } catch (error) {
      if (this.#config === null || !(error instanceof PortError)) throw error
      // The kubeconfig was valid before, so another program may be writing it now. `unreachable` causes a retry.
      if (!this.#isStale) return this.#config
      throw new PortError('unreachable', error.message, { cause: error })
    }
    this.#isStale = false
    this.#version = version
    return this.#config
  }

  #dispatcher(
    { ca, cert, key, servername }: https.RequestOptions,
    proxyUrl: string | null,
    isUnverified: boolean,
  ): Dispatcher {
    const tls = { ca, cert, key, servername }
    const material = JSON.stringify([proxyUrl, isUnverified, ...Object.values(tls).map(String)])
    if (this.#connections?.key === material) return this.#connections.dispatcher
    const routeTo = (server: URL): Route => ({ tls, isUnverified, proxy: this.#proxyTo(server, proxyUrl) })
    // noderoll sets its own time limits. The default time limits of undici would close a watch that has no events.
    const dispatcher = agentFor(routeTo, PATIENCE_MS, {
      headersTimeout: 0,
      bodyTimeout: 0,
      keepAliveTimeout: KEEP_ALIVE_MS,
    })
    // Some requests may still use the previous connections. `close` lets these requests finish.
    void this.#connections?.dispatcher.close()
    this.#connections = { key: material, dispatcher }
    return dispatcher
  }
}

/**
 * Throws a `PortError` of kind `unreachable` if there are no credentials. The caller then retries, because the failure
 * of a credential plugin can be temporary.
 */
async function addCredentials(config: KubeConfig, options: https.RequestOptions, login: string): Promise<void> {
  try {
    // A cancelled request must not stop the exec plugin, because other requests may wait for the same credentials.
    const credential = config instanceof ContextConfig ? await config.fromPlugin() : null
    const apply: ContextConfig['applyToHTTPSOptions'] = config.applyToHTTPSOptions.bind(config)
    await answerWithin(PLUGIN_MS, new AbortController().signal, () => apply(options, credential))
  } catch (error) {
    // Do not add another error to the message, because it may contain a credential.
    if (!(error instanceof PluginError)) throw new PortError('unreachable', NO_FILE)
    const { message, needsLogin } = error
    const purpose = needsLogin ? 'To log in' : 'To see its error, or to log in'
    throw new PortError('unreachable', `${message}. ${purpose}, run: ${login}`, { needsLogin })
  }
}
