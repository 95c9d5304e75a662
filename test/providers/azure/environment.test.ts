import { mkdtemp, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { CertificateAuthority } from '../../../simulation/kubernetes/certificate.ts'
import { azureEnvironment, readAzureEnvironment } from '../../../src/providers/azure/environment.ts'

async function fileOf(text: string): Promise<string> {
  const file = join(await mkdtemp(join(tmpdir(), 'noderoll-ca-')), 'ca.pem')
  await writeFile(file, text)
  return file
}

describe('the NODEROLL_AZURE_* environment variables', () => {
  it('select the public Azure cloud by default', () => {
    expect(azureEnvironment({ NODEROLL_AZURE_ENDPOINT: '' })).toEqual({
      endpoint: 'https://management.azure.com',
      scope: 'https://management.azure.com/.default',
      ca: null,
      requestsPerSecond: 20,
    })
  })

  it('set the endpoint, scope, CA and request rate', async () => {
    const { cert } = new CertificateAuthority('a proxy that opens TLS')

    const found = azureEnvironment({
      NODEROLL_AZURE_ENDPOINT: 'https://management.chinacloudapi.cn/',
      NODEROLL_AZURE_SCOPE: 'https://management.chinacloudapi.cn/.default',
      NODEROLL_AZURE_CA_FILE: await fileOf(`${cert}${cert}`),
      NODEROLL_AZURE_REQUESTS_PER_SECOND: '2.5',
    })

    expect(found).toMatchObject({
      endpoint: 'https://management.chinacloudapi.cn',
      scope: 'https://management.chinacloudapi.cn/.default',
      requestsPerSecond: 2.5,
    })
    expect(found.ca?.at(-1)).toContain(cert)
    expect(found.ca?.length).toBeGreaterThan(100)
  })

  it.each([
    ['ENDPOINT', 'http://management.azure.com'],
    ['ENDPOINT', 'management.azure.com'],
    ['ENDPOINT', 'https://me:secret@management.azure.com'],
    ['SCOPE', 'https://management.azure.com'],
    ['CA_FILE', '/nonexistent/ca.pem'],
    ['REQUESTS_PER_SECOND', '2,5'],
    ['REQUESTS_PER_SECOND', '0'],
    ['REQUESTS_PER_SECOND', '-1'],
    ['REQUESTS_PER_SECOND', '1e3'],
  ])('CKS-00 are refused if a value is invalid: NODEROLL_AZURE_%s=%s', (name, value) => {
    const { problems } = readAzureEnvironment({ [`NODEROLL_AZURE_${name}`]: value })

    expect(problems).toMatchObject([{ where: `NODEROLL_AZURE_${name}` }])
    expect(JSON.stringify(problems)).not.toContain('secret')
  })

  it.each([
    ['the file contains other text', 'a certificate'],
    ['the certificate is damaged', '-----BEGIN CERTIFICATE-----\nbm90IG9uZQ==\n-----END CERTIFICATE-----\n'],
  ])('CKS-00 are refused if the CA file contains no valid certificate: %s', async (_, text) => {
    const { problems } = readAzureEnvironment({ NODEROLL_AZURE_CA_FILE: await fileOf(text) })

    expect(problems).toMatchObject([{ where: 'NODEROLL_AZURE_CA_FILE', what: expect.stringContaining('ca.pem') }])
  })

  it('CKS-00 are refused with one error that names every invalid variable', () => {
    const mistaken = { NODEROLL_AZURE_SCOPE: 'x', NODEROLL_AZURE_REQUESTS_PER_SECOND: 'many' }

    expect(() => azureEnvironment(mistaken)).toThrow(
      expect.objectContaining({
        kind: 'refused',
        message: expect.stringMatching(/AZURE_SCOPE.*AZURE_REQUESTS_PER_SECOND/),
      }),
    )
  })
})
