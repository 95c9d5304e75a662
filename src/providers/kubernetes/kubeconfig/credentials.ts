import type https from 'node:https'
import type { KubeConfig } from '@kubernetes/client-node'
import { Agent, type Dispatcher } from 'undici'
import type { KubernetesAccess } from '../../../core/model/spec.js'
import { connector } from '../../../http/connector.js'
import { isInNoProxy, proxyFromVariables } from '../../../http/proxy-variables.js'
import { answerWithin, DeadlineError } from '../../../ports/deadline.js'
import { PortError } from '../../../ports/errors.js'
import { PATIENCE_MS } from '../client/call.js'
import { checkServer, kubeconfigVersion, loadKubeConfig, refused } from './kubeconfig.js'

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

/** Time limit for an exec plugin. noderoll does not stop a plugin that hangs; the next request starts another one. */
const PLUGIN_MS = 30_000

/**
 * Provides the credentials and connections for API requests. noderoll manages its own connections, because the library
 * client-node opens a new one for every request.
 */
export class Credentials {
  readonly #access: KubernetesAccess
  #config: KubeConfig | null = null
  #version = ''
  #isStale = false
  #connections: { readonly key: string; readonly dispatcher: Dispatcher } | null = null
  #underWay: Promise<Session> | null = null

  constructor(access: KubernetesAccess) {
    this.#access = access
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
    await addCredentials(config, options)
    for (const endpoint of this.#access.endpoints) checkServer(endpoint)
    const servers = [cluster.server, ...this.#access.endpoints].map((server) => server.replace(/\/+$/, ''))
    return {
      servers: [...new Set(servers)],
      headers: options.headers as Session['headers'],
      hasOwnCa: options.ca !== undefined,
      dispatcher: this.#dispatcher(options, cluster.proxyUrl ?? null),
    }
  }

  #load(): KubeConfig {
    const version = kubeconfigVersion(this.#access)
    if (this.#config !== null && !this.#isStale && version === this.#version) return this.#config
    try {
      this.#config = loadKubeConfig(this.#access, this.#config?.currentContext)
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

  #dispatcher({ ca, cert, key, servername }: https.RequestOptions, proxyUrl: string | null): Dispatcher {
    const tls = { ca, cert, key, servername }
    const material = JSON.stringify([proxyUrl, ...Object.values(tls).map(String)])
    if (this.#connections?.key === material) return this.#connections.dispatcher
    const connect = connector((server) => ({ tls, proxy: this.#proxyTo(server, proxyUrl) }), PATIENCE_MS)
    // noderoll sets its own time limits. The default time limits of undici would close a watch that has no events.
    const dispatcher = new Agent({ connect, headersTimeout: 0, bodyTimeout: 0, keepAliveTimeout: KEEP_ALIVE_MS })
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
async function addCredentials(config: KubeConfig, options: https.RequestOptions): Promise<void> {
  try {
    // A cancelled request must not stop the exec plugin, because other requests may wait for the same credentials.
    await answerWithin(PLUGIN_MS, new AbortController().signal, () => config.applyToHTTPSOptions(options))
  } catch (error) {
    const command = config.getCurrentUser()?.exec?.command
    const failed =
      error instanceof DeadlineError ? `did not end within ${PLUGIN_MS / 1000} s` : 'returned no credentials'
    // Do not add `error` to the message, because `error` may contain a credential that the plugin has printed.
    const message = command
      ? `the plugin ${command} in the kubeconfig ${failed}; run this plugin in a shell to see its error`
      : 'noderoll cannot read a credential file that the kubeconfig lists; check its path and permissions'
    throw new PortError('unreachable', message)
  }
}
