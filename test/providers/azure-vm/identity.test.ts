import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { addVm, machinesOn, startArm } from '../../support/azure/stand-in.ts'
import { theMachine } from '../machines-contract.ts'

// The first part is effective only in a new process, because the Azure SDK keeps the first token endpoint that it uses.
it('CKS-00 trusts the configured CA for Azure access tokens, and for Azure behind HTTPS_PROXY', async () => {
  const arm = await startArm()
  addVm(arm, 'w-1')
  const asked: string[] = []
  const proxy = createServer().on('connect', ({ url = '' }, client) => {
    asked.push(url)
    const server = connect(Number(url.split(':')[1]), '127.0.0.1', () => client.write('HTTP/1.1 200 OK\r\n\r\n'))
    server.pipe(client).pipe(server)
  })
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
  onTestFinished(async () => {
    vi.unstubAllEnvs()
    await arm.close()
    proxy.close()
  })
  // With the value `ManagedIdentityCredential`, the Azure SDK would ignore the configured CA. So use `prod`.
  Object.assign(process.env, arm.secureIdentityEnvironment, { AZURE_TOKEN_CREDENTIALS: 'prod' })
  expect(await theMachine(machinesOn(arm), 'w-1')).toMatchObject({ power: 'running' })

  vi.stubEnv('HTTPS_PROXY', `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`)
  // Only the proxy knows this host name. For 127.0.0.1, the SDK would not use the proxy if NO_PROXY contains this address.
  const endpoint = arm.url.replace('127.0.0.1', 'azure.test')
  expect(await theMachine(machinesOn(arm, {}, { endpoint }), 'w-1')).toMatchObject({ power: 'running' })
  expect(asked).toContain(new URL(endpoint).host)
})
