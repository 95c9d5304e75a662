// The XML of the vSphere Web Services API. vSphere requires the fields of a request in the order of its schema.
import { DOMParser, type Element } from '@xmldom/xmldom'
import type { ErrorKind } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import type { HttpReply } from '../http.ts'
import { all, textAt } from '../xml.ts'

const SOAP = 'http://schemas.xmlsoap.org/soap/envelope/'
const XSI = 'http://www.w3.org/2001/XMLSchema-instance'

/** Each other fault is `failed`. */
const KINDS: readonly (readonly [ErrorKind, RegExp])[] = [
  ['noCapacity', /^(Insufficient\w+|NotEnough\w*Cpus|NumVirtualCpusExceedsLimit|NoCompatibleHost|NoDiskSpace)$/],
  // VMware Tools also end during a shutdown.
  [
    'notNow',
    /^((VApp)?TaskInProgress|QuestionPending|ConcurrentAccess|Invalid(Power|Host|HostConnection)?State|FileLocked|ToolsUnavailable)$/,
  ],
  ['unreachable', /^(Host(Communication|NotConnected|NotReachable)|SystemError|Timedout|NotAuthenticated)$/],
]

/** Names an object of vSphere, such as the `VirtualMachine` with the id `vm-42`. */
export interface Reference {
  readonly type: string
  readonly id: string
}

export class Fault extends DriverError {
  readonly type: string

  constructor(what: string, fault: Element | undefined, text: string | null) {
    const type = typeOf(fault) ?? 'SystemError'
    const right = type === 'NoPermission' && textAt(fault, 'privilegeId')
    const advice = right && `Give the user the right ${right} (docs/vsphere.md)`
    const details = all(fault, 'faultMessage/message').map(({ textContent }) => textContent)
    const sentences = new Set([`${what} failed with ${type}.`, text, ...details, advice].filter(Boolean))
    super(KINDS.find(([, types]) => types.test(type))?.[0] ?? 'failed', [...sentences].join(' '))
    this.type = type
  }
}

export function isFault(error: unknown, type: string): boolean {
  return error instanceof Fault && error.type === type
}

/** Reads the error of a task or of a property. */
export function localizedFault(what: string, error: Element): Fault {
  return new Fault(what, all(error, 'fault')[0], textAt(error, 'localizedMessage'))
}

export function typeOf(element: Element | undefined): string | null {
  return element?.getAttributeNS(XSI, 'type') || null
}

export function referenceIn(element: Element | undefined): Reference {
  return { type: element?.getAttribute('type') ?? '', id: element?.textContent ?? '' }
}

/** Writes one element for each value. */
export function field(name: string, ...values: readonly (string | number | boolean | Reference)[]): string {
  const escaped = (text: unknown): string => `${text}`.replace(/[<>&"\r]/g, (sign) => `&#${sign.charCodeAt(0)};`)
  const elements = values.map((value) =>
    typeof value === 'object'
      ? `<${name} type="${escaped(value.type)}">${escaped(value.id)}</${name}>`
      : `<${name}>${escaped(value)}</${name}>`,
  )
  return elements.join('')
}

export function envelope(method: string, object: Reference, fields: string): string {
  const body = `<soapenv:Body><${method} xmlns="urn:vim25">${field('_this', object)}${fields}</${method}></soapenv:Body>`
  return `<?xml version="1.0" encoding="UTF-8"?><soapenv:Envelope xmlns:soapenv="${SOAP}" xmlns:xsi="${XSI}">${body}</soapenv:Envelope>`
}

/** Returns the results of a method, or throws its fault. */
export function resultsIn({ status, text }: Pick<HttpReply, 'status' | 'text'>, method: string): Element[] {
  const [answer] = all(bodyOf(text), '*')
  if (answer?.localName === `${method}Response`) return all(answer, 'returnval')
  // A fault can quote its request, and so the password.
  const why = method === 'Login' ? null : textAt(answer, 'faultstring')
  if (answer?.localName === 'Fault') throw new Fault(method, all(answer, 'detail/*')[0], why)
  const isWrongAddress = method === 'RetrieveServiceContent' && status < 500 && status !== 429
  const message = `the reply to ${method} is not from vSphere's API (status ${status}); check GOVC_URL and the health of vCenter`
  throw new DriverError(isWrongAddress ? 'failed' : 'unreachable', message)
}

function bodyOf(xml: string): Element | undefined {
  try {
    // By default, the parser prints each error with a part of the text.
    const { documentElement } = new DOMParser({ onError: () => undefined }).parseFromString(xml, 'text/xml')
    return all(documentElement ?? undefined, '*').find(({ localName }) => localName === 'Body')
  } catch {
    return undefined
  }
}
