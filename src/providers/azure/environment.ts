import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { getCACertificates } from 'node:tls'
import { z } from 'zod'
import { PortError } from '../../ports/errors.ts'

type Variables = Readonly<Record<string, string | undefined>>

const PUBLIC_ENDPOINT = 'https://management.azure.com'
const PUBLIC_SCOPE = `${PUBLIC_ENDPOINT}/.default`

/** Settings of the worker. If a spec could set them, its author could send the worker's access token to any server. */
const environment = z
  .object({
    NODEROLL_AZURE_ENDPOINT: z
      .string()
      .trim()
      .refine((given) => URL.canParse(given) && /^https:\/\/[^/?#@]+(\/[^?#]*)?$/i.test(given), {
        // Do not show the value, because it may contain a password.
        error: `must be an https:// address without user name and query; write for example ${PUBLIC_ENDPOINT}`,
      })
      .transform((given) => given.replace(/\/+$/, ''))
      .default(PUBLIC_ENDPOINT),
    NODEROLL_AZURE_SCOPE: z
      .string()
      .regex(/^\S+\/\.default$/, {
        error: ({ input }) => `${input} is not a valid token scope; write for example ${PUBLIC_SCOPE}`,
      })
      .default(PUBLIC_SCOPE),
    NODEROLL_AZURE_CA_FILE: z.string().transform(certificatesIn).nullable().default(null),
    // Azure's own limit is 25 requests per second for each subscription, region and principal. With less than one request
    // per second, requests would wait so long that noderoll's steps time out.
    NODEROLL_AZURE_REQUESTS_PER_SECOND: z
      .string()
      .refine((given) => /^\d+(\.\d+)?$/.test(given) && Number(given) >= 1, {
        error: ({ input }) => `${input} is not a valid request rate; write a number, 1 or more`,
      })
      .transform(Number)
      .default(20),
  })
  .transform((given) => ({
    endpoint: given.NODEROLL_AZURE_ENDPOINT,
    scope: given.NODEROLL_AZURE_SCOPE,
    /** All trusted CA certificates in PEM format. Null means the default CA certificates of Node.js. */
    ca: given.NODEROLL_AZURE_CA_FILE,
    /** Maximum number of reads per second for each subscription. The limit for changes is 40% of this number. */
    requestsPerSecond: given.NODEROLL_AZURE_REQUESTS_PER_SECOND,
  }))

export type AzureEnvironment = z.output<typeof environment>

/** Reads the environment variables `NODEROLL_AZURE_…`. Throws one `PortError` that lists all invalid variables. */
export function azureEnvironment(env: Variables): AzureEnvironment {
  const { data, problems } = read(env)
  if (data !== undefined) return data
  throw new PortError('refused', problems.map(({ where, what }) => `${where}: ${what}`).join('. '))
}

/** Checks the variables when the worker starts. `described` contains the values to show. */
export function readAzureEnvironment(env: Variables) {
  const { data, problems } = read(env)
  const shown = (name: string, variable: string, value: string | number = '') => ({
    name,
    value: String(value),
    from: env[variable] ? variable : 'default',
  })
  const described = [
    shown('Azure endpoint', 'NODEROLL_AZURE_ENDPOINT', data?.endpoint),
    shown('Azure token scope', 'NODEROLL_AZURE_SCOPE', data?.scope),
    shown('Azure CA file', 'NODEROLL_AZURE_CA_FILE', env.NODEROLL_AZURE_CA_FILE || 'none'),
    shown('Azure requests per second', 'NODEROLL_AZURE_REQUESTS_PER_SECOND', data?.requestsPerSecond),
  ]
  return { described, problems }
}

function read(env: Variables) {
  // An empty variable means the default.
  const given = Object.fromEntries(Object.entries(env).filter(([, value]) => value !== ''))
  const { data, error } = environment.safeParse(given)
  const problems = error?.issues.map(({ path, message }) => ({ where: path.join('.'), what: message, fix: '' })) ?? []
  return { data, problems }
}

function certificatesIn(file: string, context: z.RefinementCtx): readonly string[] {
  try {
    const text = readFileSync(file, 'utf8')
    const certificates = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
    if (certificates.length === 0) throw new Error('the file contains no PEM certificate')
    for (const certificate of certificates) new X509Certificate(certificate)
    return [...getCACertificates(), text]
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error)
    const fix = 'write the path of a readable file with PEM certificates'
    context.addIssue(`could not load the certificates in ${file}: ${why}; ${fix}`)
    return z.NEVER
  }
}
