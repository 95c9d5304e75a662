import { delimiter } from 'node:path'
import type { Element } from '@xmldom/xmldom'
import { unlessAborted } from '../../ports/deadline.ts'
import { DriverError } from '../driver-error.ts'
import { httpSender, type SendHttp } from '../http.ts'
import type { DriverSettings } from '../http-driver.ts'
import { all, textAt } from '../xml.ts'
import { readLogin } from './login.ts'
import { envelope, field, isFault, type Reference, referenceIn, resultsIn } from './soap.ts'

const SERVICE: Reference = { type: 'ServiceInstance', id: 'ServiceInstance' }
const OLDEST_API = '6.5'
/** By default, vCenter locks a user after five wrong logins within three minutes. */
const PAUSE_AFTER_WRONG_LOGIN_MS = 60_000
const HOW_TO_TRUST =
  "set GOVC_TLS_CA_CERTS to the path of vCenter's CA (docs/vsphere.md). noderoll ignores GOVC_INSECURE"

interface Session {
  readonly key: string
  readonly headers: Record<string, string>
  service(name: string): Reference
}

/** A session, within the time limit of one verb. */
export interface Api extends Session {
  call(method: string, object: Reference, fields?: string): Promise<Element[]>
}

/** Shares one session between all calls, because vCenter limits their number. */
export class VCenter {
  readonly #settings: DriverSettings
  readonly #send: SendHttp
  #session: Promise<Session> | undefined
  #retriesLoginAt = Infinity

  constructor(settings: DriverSettings) {
    const { env } = settings
    const caFiles = env.GOVC_TLS_CA_CERTS?.split(delimiter).filter(Boolean) ?? []
    this.#settings = settings
    this.#send = httpSender({ env, caFiles, howToTrust: HOW_TO_TRUST })
  }

  /** If the session has expired, `job` runs once more in a new one. */
  async use<T>(signal: AbortSignal, job: (api: Api) => Promise<T>, mayRepeat = true): Promise<T> {
    const shared = this.#sharedSession()
    const session = await unlessAborted(shared, signal)
    try {
      return await job({ ...session, call: this.#caller(session.headers, signal) })
    } catch (error) {
      if (!mayRepeat || !isFault(error, 'NotAuthenticated')) throw error
      if (this.#session === shared) this.#session = undefined
      return this.use(signal, job, false)
    }
  }

  async logOut(signal: AbortSignal): Promise<void> {
    const session = await this.#session
    if (session) await this.#caller(session.headers, signal)('Logout', session.service('sessionManager'))
  }

  #sharedSession(): Promise<Session> {
    if (this.#session && performance.now() < this.#retriesLoginAt) return this.#session
    this.#retriesLoginAt = Infinity
    this.#session = this.#logIn().catch((error: unknown) => {
      const hasExpired = isFault(error, 'PasswordExpired')
      const isWrong = hasExpired || isFault(error, 'InvalidLogin')
      this.#retriesLoginAt = isWrong ? performance.now() + PAUSE_AFTER_WRONG_LOGIN_MS : 0
      const fix = hasExpired
        ? 'renew the expired password'
        : 'check GOVC_USERNAME (with its domain, such as noderoll@vsphere.local) and GOVC_PASSWORD'
      throw isWrong ? new DriverError('failed', `vCenter refused the login; ${fix}`) : error
    })
    return this.#session
  }

  async #logIn(): Promise<Session> {
    const { user, password } = readLogin(this.#settings.env)
    const headers = { 'content-type': 'text/xml; charset=utf-8', soapaction: `"urn:vim25/${OLDEST_API}"` }
    // Several verbs can wait for this login, so none of them may abort it. Each request has its own time limit.
    const call = this.#caller(headers, new AbortController().signal)
    const [content] = await call('RetrieveServiceContent', SERVICE)
    const service = (name: string): Reference => referenceIn(all(content, name)[0])
    // vSphere leaves out the fields that are newer than the version of a request.
    headers.soapaction = `"urn:vim25/${textAt(content, 'about/apiVersion') ?? OLDEST_API}"`
    const login = field('userName', user) + field('password', password)
    const [session] = await call('Login', service('sessionManager'), login)
    return { key: textAt(session, 'key') ?? '', headers, service }
  }

  /** Stores the cookie of the session in `headers`. */
  #caller(headers: Record<string, string>, signal: AbortSignal): Api['call'] {
    const [url = ''] = this.#settings.targets
    return async (method, object, fields = '') => {
      const reply = await this.#send({ method: 'POST', url, headers, body: envelope(method, object, fields) }, signal)
      const [cookie] = /vmware_soap_session=[^;,]+/.exec(String(reply.headers['set-cookie'])) ?? []
      if (cookie) headers.cookie = cookie
      return resultsIn(reply, method)
    }
  }
}
