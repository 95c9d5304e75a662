import { readFileSync } from 'node:fs'
import type { Problem } from '../../core/model/problem.ts'
import { PortError } from '../../ports/errors.ts'

/** CloudStack settings of the worker. The API keys are never part of a spec or a workflow history. */
export interface CloudStackEnvironment {
  readonly url: string
  readonly apiKey: string
  readonly secretKey: string
  /** A CA certificate in PEM format. Null means the default CA certificates of Node.js. */
  readonly ca: string | null
}

type Variables = Readonly<Record<string, string | undefined>>

const URL_VARIABLE = 'NODEROLL_CLOUDSTACK_URL'
const API_KEY = 'NODEROLL_CLOUDSTACK_API_KEY'
const SECRET_KEY = 'NODEROLL_CLOUDSTACK_SECRET_KEY'
const CA_FILE = 'NODEROLL_CLOUDSTACK_CA_FILE'

/** Reads the variables `NODEROLL_CLOUDSTACK_…`. Throws one `PortError` that lists all missing and invalid variables. */
export function cloudStackEnvironment(env: Variables): CloudStackEnvironment {
  const { environment, problems } = read(env, true)
  if (problems.length === 0) return environment
  throw new PortError('refused', problems.map(({ where, what, fix }) => `${where}: ${what}; ${fix}`).join('. '))
}

/**
 * Checks the variables when the worker starts. Reports no problem if none of them is set, because not every worker uses
 * CloudStack.
 */
export function readCloudStackEnvironment(env: Variables) {
  const isUsed = [URL_VARIABLE, API_KEY, SECRET_KEY, CA_FILE].some((name) => env[name])
  const { environment, problems } = read(env, isUsed)
  const value = environment.url || 'none'
  return { described: [{ name: 'CloudStack API', value, from: isUsed ? URL_VARIABLE : 'default' }], problems }
}

function read(env: Variables, isUsed: boolean): { environment: CloudStackEnvironment; problems: Problem[] } {
  const problems: Problem[] = []
  const required = (where: string, fix: string) => {
    if (isUsed && !env[where]) problems.push({ where, what: 'is missing', fix })
    return env[where] ?? ''
  }
  const url = required(URL_VARIABLE, 'write for example https://cloud.example/client/api')
  if (url !== '' && !isAddress(url)) {
    // Do not add the value to the message, because the value may contain a password.
    const what = 'must be an http:// or https:// address without user name and query'
    problems.push({ where: URL_VARIABLE, what, fix: 'write for example https://cloud.example/client/api' })
  }
  const apiKey = required(API_KEY, 'write the API key of the worker’s CloudStack user')
  const secretKey = required(SECRET_KEY, 'write the secret key of the worker’s CloudStack user')
  return { environment: { url, apiKey, secretKey, ca: caOf(env, problems) }, problems }
}

function isAddress(value: string): boolean {
  if (!URL.canParse(value)) return false
  const { protocol, username, password, search, hash } = new URL(value)
  return /^https?:$/.test(protocol) && username + password + search + hash === ''
}

function caOf(env: Variables, problems: Problem[]): string | null {
  const file = env[CA_FILE]
  if (!file) return null
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    const what = `could not read ${file}: ${error instanceof Error ? error.message : error}`
    problems.push({ where: CA_FILE, what, fix: 'write the path of a readable file with a PEM certificate' })
    return null
  }
}
