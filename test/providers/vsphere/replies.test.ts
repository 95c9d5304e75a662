// These tests need no build of the simulator. test/real/vsphere has those that change VMs.
import { writeFile } from 'node:fs/promises'
import { expect, it, onTestFinished, vi } from 'vitest'
import { parseAll, textAt } from '../../../src/drivers/xml.ts'
import type { Verb } from '../../../src/ports/program.ts'
import { Driver } from '../../../src/providers/program/driver.ts'
import { deadline } from '../../support/deadline.ts'
import type { ProxiedResponse } from '../../support/http-messages.ts'
import { type GovcVariables, PASSWORD, startFront, USER } from '../../support/vsphere/front.ts'
import { NONPERSISTENT, type Properties, RUNNING_VM, XSI } from '../../support/vsphere/vm-properties.ts'

function soap(status: number, xml: string, headers = {}): ProxiedResponse {
  const body = `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" ${XSI}>\n<s:Body>\n${xml}</s:Body></s:Envelope>`
  return { status, headers, body }
}

const result = (method: string, xml = '', headers = {}) =>
  soap(200, `<${method}Response xmlns="urn:vim25"><returnval>${xml}</returnval></${method}Response>`, headers)
const fault = (type: string, text = '') =>
  soap(500, `<s:Fault><faultstring>${text}</faultstring><detail><${type}Fault xsi:type="${type}"/></detail></s:Fault>`)
const object = (xml: string) =>
  result('RetrievePropertiesEx', `<objects><obj type="VirtualMachine">vm-1</obj>${xml}</objects>`)
const unreadable = (type: string) => object(`<missingSet><fault><fault xsi:type="${type}"/></fault></missingSet>`)

function vm(properties: Properties = {}): ProxiedResponse {
  const entries = Object.entries({ ...RUNNING_VM, ...properties })
  return object(entries.map(([path, xml]) => `<propSet><name>${path}</name><val>${xml}</val></propSet>`).join(''))
}

/** A server that checks logins and sessions, and has one VM. `replies` replace its answers. */
async function start(replies: Record<string, ProxiedResponse> = {}, vary: (env: GovcVariables) => object = () => ({})) {
  const sessions = new Set<string>()
  const methods: string[] = []
  const env = await startFront(async ({ method, body, cookie }) => {
    methods.push(method)
    if (replies[method]) return replies[method]
    if (method === 'RetrievePropertiesEx') return sessions.has(cookie) ? vm() : unreadable('NotAuthenticated')
    if (method === 'Logout') sessions.delete(cookie)
    if (method !== 'Login') return result(method)
    const [login] = parseAll(/<Login.*<\/Login>/s.exec(body)?.[0] ?? '')
    if (textAt(login, 'userName') !== USER || textAt(login, 'password') !== PASSWORD) return fault('InvalidLogin')
    const session = `vmware_soap_session="${methods.length}"`
    sessions.add(session)
    return result(method, '', { 'set-cookie': ['balancer=1', `${session}; Path=/; HttpOnly; Secure;`] })
  })
  const driver = new Driver({ program: 'vsphere' }, { ...env, ...vary(env) })
  const call = (verb: Verb = 'describe') => driver.call(verb, { id: 'vm-1' }, deadline())
  return { env, driver, call, sessions, methods }
}

const FOUND = { machines: [{ name: 'w-1', power: 'running' }] }
const error = (kind: string, text: string) => ({ kind, message: expect.stringContaining(text) })

it('shares one session, renews it after its end, and logs out', async () => {
  const { driver, call, sessions } = await start()
  await Promise.all([call(), call()])
  expect(sessions.size).toBe(1)
  sessions.clear()

  expect(await Promise.all([call(), call()])).toMatchObject([FOUND, FOUND])

  expect(sessions.size).toBe(1)
  await driver.close()
  expect(sessions.size).toBe(0)
})

it('takes the login from GOVC_URL', async () => {
  const login = `${USER}:${encodeURIComponent(PASSWORD)}@`
  const { call } = await start({}, ({ GOVC_URL }) => ({
    GOVC_URL: GOVC_URL.replace('https://', login),
    GOVC_USERNAME: '',
    GOVC_PASSWORD: '',
  }))

  expect(await call()).toMatchObject(FOUND)
})

it('tries a wrong password once a minute, and then reads its file again', async () => {
  const fileOf = (env: GovcVariables) => `${env.GOVC_TLS_CA_CERTS}.password`
  const { env, call, methods } = await start({}, (one) => ({ GOVC_PASSWORD: fileOf(one) }))
  await writeFile(fileOf(env), 'wrong')
  for (const _ of [1, 2]) await expect(call()).rejects.toMatchObject(error('refused', 'refused the login; check GOVC_'))
  expect(methods).toEqual(['RetrieveServiceContent', 'Login'])

  await writeFile(fileOf(env), `${PASSWORD}\n`)
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60_000)
  onTestFinished(() => clock.mockRestore())

  expect(await call()).toMatchObject(FOUND)
})

it.each([
  ['GOVC_PASSWORD is not set', { GOVC_PASSWORD: '' }],
  ['set GOVC_TLS_CA_CERTS', { GOVC_TLS_CA_CERTS: '', GOVC_INSECURE: '1' }],
])('sends nothing, and says "%s"', async (text, variables) => {
  const { call, methods } = await start({}, () => variables)

  await expect(call()).rejects.toMatchObject(error('refused', text))
  expect(methods).toEqual([])
})

it.each([
  [200, 'refused'],
  [404, 'refused'],
  [503, 'unreachable'],
])('sends no password to a web page with status %i, and recovers', async (status, kind) => {
  const replies: Record<string, ProxiedResponse> = {
    RetrieveServiceContent: { status, headers: {}, body: '<html><br></html>' },
  }
  const { call, methods } = await start(replies)

  await expect(call()).rejects.toMatchObject(error(kind, 'check GOVC_URL'))
  expect(methods).not.toContain('Login')
  delete replies.RetrieveServiceContent
  expect(await call()).toMatchObject(FOUND)
})

it('does not repeat a fault that quotes the login', async () => {
  const { call } = await start({ Login: fault('InvalidRequest', 'could not parse 42-secret') })

  await expect(call()).rejects.toThrow(/Login failed with InvalidRequest\.$/)
})

it.each([
  ['InsufficientFailoverResourcesFault', 'capacity'],
  ['TaskInProgress', 'throttled'],
  ['QuestionPending', 'throttled'],
  ['HostCommunication', 'unreachable'],
  ['NotAuthenticated', 'unreachable'],
  ['NoPermission', 'refused'],
])('takes the fault %s as %s', async (type, kind) => {
  const { call } = await start({
    RetrievePropertiesEx: vm({ 'runtime.powerState': 'poweredOff' }),
    PowerOnVM_Task: fault(type),
  })

  await expect(call('start')).rejects.toMatchObject(error(kind, type))
})

it.each<[Verb, string, string, ProxiedResponse]>([
  ['describe', 'NoPermission', 'refused', unreadable('NoPermission')],
  ['describe', 'settings are unavailable', 'unreachable', vm({ 'config.hardware': '' })],
  ['stop', 'nonpersistent', 'refused', vm(NONPERSISTENT)],
  ['stop', 'busy', 'throttled', vm({ 'info.state': 'queued' })],
  ['resize', 'is running', 'refused', vm()],
  ['start', 'suspended', 'throttled', vm({ 'runtime.powerState': 'suspended' })],
  ['start', 'no VM with the id vm-1', 'refused', fault('ManagedObjectNotFound')],
])('ends %s with "%s" before any change', async (verb, text, kind, reply) => {
  const { call, methods } = await start({ RetrievePropertiesEx: reply })

  await expect(call(verb)).rejects.toMatchObject(error(kind, text))
  expect(methods.filter((method) => !/^(Retrieve|Login)/.test(method))).toEqual([])
})

it('stops a VM only through its guest', async () => {
  const { call, methods } = await start({ ShutdownGuest: fault('ToolsUnavailable') })

  await expect(call('stop')).rejects.toMatchObject(error('throttled', 'ToolsUnavailable'))
  expect(methods).not.toContain('PowerOffVM_Task')
})

it('names the remedy if the list of VMs takes too long', async () => {
  const { driver, methods } = await start()
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => methods.length * 8_000)
  onTestFinished(() => clock.mockRestore())

  await expect(driver.call('describe', {}, deadline())).rejects.toThrow('sees only the folder of the nodes')
})
