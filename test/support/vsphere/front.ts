import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { LocalServer } from '../../../simulation/local-server.ts'
import { bytesOf, type ProxiedResponse, send } from '../http-messages.ts'
import { selfSigned } from '../kubernetes/certificates.ts'

export interface SoapRequest {
  readonly method: string
  readonly body: string
  readonly cookie: string
}

export const USER = 'noderoll@vsphere.local'
export const PASSWORD = 'p<&"42-secret'

export type GovcVariables = Record<`GOVC_${'URL' | 'USERNAME' | 'PASSWORD' | 'TLS_CA_CERTS'}`, string>

/** Serves HTTPS until the test ends, and returns the variables for it. If `answer` returns null, the reply is lost. */
export async function startFront(
  answer: (request: SoapRequest) => Promise<ProxiedResponse | null>,
): Promise<GovcVariables> {
  const certificate = await selfSigned('vcenter')
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-vsphere-'))
  const ca = join(folder, 'ca.pem')
  await writeFile(ca, certificate.cert)
  const server = new LocalServer(async (request, response) => {
    const body = (await bytesOf(request)).toString()
    const reply = await answer({
      method: /Body><(\w+)/.exec(body)?.[1] ?? '',
      body,
      cookie: request.headers.cookie ?? '',
    })
    if (reply === null) response.destroy()
    else send(response, reply)
  }, certificate)
  onTestFinished(() => server.close().finally(() => rm(folder, { recursive: true })))
  return { GOVC_URL: await server.start(), GOVC_USERNAME: USER, GOVC_PASSWORD: PASSWORD, GOVC_TLS_CA_CERTS: ca }
}
