import { existsSync, readFileSync } from 'node:fs'
import { unescape as percentDecoded } from 'node:querystring'
import type { Variables } from '../../core/program/built-in-drivers.ts'
import { DriverError } from '../driver-error.ts'

/** Reads the login as govc does: each variable overrides its part of GOVC_URL, and can be the path of a file. */
export function readLogin(env: Variables): { readonly user: string; readonly password: string } {
  const [, user = '', password = ''] = /^(?:\w+:\/\/)?([^:/]*)(?::([^/]*))?@/.exec(env.GOVC_URL?.trim() ?? '') ?? []
  return { user: readPart(env, 'GOVC_USERNAME', user), password: readPart(env, 'GOVC_PASSWORD', password) }
}

function readPart(env: Variables, variable: string, inUrl: string): string {
  const value = env[variable]
  if (!value && !inUrl)
    throw new DriverError('failed', `${variable} is not set; set it for a user of vCenter (docs/vsphere.md)`)
  if (!value) return percentDecoded(inUrl)
  try {
    return existsSync(value) ? readFileSync(value, 'utf8').trim() : value
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'EISDIR') return value
    throw new DriverError('failed', `could not read the file in ${variable} (${code}); check its permissions`)
  }
}
