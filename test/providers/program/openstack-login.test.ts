import { expect, it, onTestFinished } from 'vitest'
import { CertificateAuthority } from '../../../simulation/kubernetes/certificate.ts'
import { jsonBody, LocalServer, sendJson } from '../../../simulation/local-server.ts'
import { Driver } from '../../../src/providers/program/driver.ts'
import { deadline } from '../../support/deadline.ts'
import { CREDENTIAL, loginAt, OPENSTACK_DRIVER } from '../../support/openstack/example-driver.ts'

const UNTRUSTED = new CertificateAuthority('unknown').issue('keystone', ['127.0.0.1'])

it.each([
  ['the login returned 401', loginAt, null],
  ['set NODEROLL_PROGRAM_OS_AUTH_URL', () => ({}), null],
  ['must begin with https://', (url: string) => loginAt(url.replace('127.0.0.1', 'localhost')), null],
  ['could not read the CA', (url: string) => ({ ...loginAt(url), NODEROLL_PROGRAM_OS_CACERT: 'missing.pem' }), null],
  ['unable to verify', loginAt, UNTRUSTED],
])('the example for OpenStack reports "%s" without its secret', async (why, variablesFor, certificate) => {
  const keystone = new LocalServer(async (request, reply) => sendJson(reply, 401, await jsonBody(request)), certificate)
  const env = { PATH: process.env.PATH, ...variablesFor(await keystone.start()) }
  onTestFinished(() => keystone.close())

  const listing = new Driver({ program: OPENSTACK_DRIVER }, env).call('describe', {}, deadline())

  await expect(listing).rejects.toMatchObject({ kind: 'refused', message: expect.stringContaining(why) })
  await expect(listing).rejects.not.toThrow(CREDENTIAL.secret)
})
