import { readFileSync, statSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { parse } from 'yaml'
import { z } from 'zod'
import type { Access } from '../core/access.js'
import { plainAddress } from '../core/address.js'
import type { Problem } from '../core/model.js'
import { read } from '../spec/read.js'
import { namedEndpoints } from './named-endpoints.js'

const VARIABLE = 'NODEROLL_ACCESS_FILE'
const MOST_BYTES = 1024 * 1024

const paths = z.array(z.string().refine(isAbsolute, 'must be an absolute path')).optional()
const isAddress = (text: string) => plainAddress(text) !== null
const addresses = z.array(z.string().refine(isAddress, 'must be https://address:port without a path')).optional()
const apiServer = z.string().refine(isApiServer, 'must be https://address:port')

const accessFile = z.strictObject({
  kubeconfigs: paths,
  endpoints: z.array(apiServer).optional(),
  etcd: addresses,
  files: paths,
  azureSubscriptions: z.array(z.guid('must be the id of an Azure subscription')).optional(),
  urls: addresses,
  namedEndpoints: namedEndpoints.optional(),
})

/** Reads the worker's access file (docs/access.md). Returns {} if `path` is not set. Adds mistakes to `problems`. */
export function readAccessFile(path: string | undefined, problems: Problem[]): Access {
  if (!path) return {}
  const unreadable = (why: string): Access => {
    problems.push({ where: VARIABLE, what: `${path} ${why}`, fix: 'write the path of a readable YAML file' })
    return {}
  }
  let content: unknown
  try {
    const file = statSync(path)
    if (!file.isFile() || file.size > MOST_BYTES) return unreadable('is not a regular file of at most 1 MiB')
    content = parse(readFileSync(path, 'utf8'))
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown error'
    return unreadable(`could not be read as YAML (${code})`)
  }
  const parsed = read(accessFile, content ?? {}, [VARIABLE])
  if (parsed.ok) return parsed.value
  for (const { where, what, fix } of parsed.problems)
    problems.push({ where: where.replace('.', ' '), what, fix: fix || `correct this value in ${path}` })
  return {}
}

/** Accepts an address with a path, because some API servers are behind a gateway. */
function isApiServer(text: string): boolean {
  const plain = plainAddress(text)
  if (plain !== null) return plain.startsWith('https:')
  const url = URL.canParse(text) ? new URL(text) : null
  return url?.protocol === 'https:' && url.username + url.password + url.search + url.hash === ''
}
