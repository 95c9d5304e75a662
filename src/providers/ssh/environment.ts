import { readFileSync, statSync } from 'node:fs'
import type { Problem } from '../../core/model/problem.ts'
import { PortError } from '../../ports/errors.ts'
import type { Rights } from '../provider.ts'

type Variables = Readonly<Record<string, string | undefined>>

export interface SshFile {
  readonly path: string
  readonly text: string
}

/** SSH settings of the worker. The private key is never part of a spec or a workflow history. */
export interface SshKeys {
  /** The worker connects only to the hosts in this file. If it is null, the user's SSH configuration applies. */
  readonly knownHosts: SshFile | null
  readonly privateKey: SshFile | null
  /** Socket of an SSH agent. */
  readonly agent: string | null
  /** The environment of `ssh`. */
  readonly variables: Variables
}

/** Returns the current keys. Returns the same object as long as their files have not changed. */
export type SshEnvironment = () => SshKeys

const KNOWN_HOSTS = 'NODEROLL_SSH_KNOWN_HOSTS'
const KEY_FILE = 'NODEROLL_SSH_KEY_FILE'
const AGENT = 'SSH_AUTH_SOCK'

/** Reads the variables `NODEROLL_SSH_…`. Throws one `PortError` that lists all mistakes. */
export function sshEnvironment(env: Variables, rights: Rights = 'shared'): SshEnvironment {
  const given: Variables = { PATH: process.env.PATH, ...env }
  const identities = (): string => [given[KNOWN_HOSTS], given[KEY_FILE]].map(identityOf).join()
  let last = { identities: identities(), keys: readKeys(given, rights) }
  return () => {
    const now = identities()
    if (now !== last.identities) last = { identities: now, keys: readKeys(given, rights) }
    return last.keys
  }
}

function identityOf(path = ''): string {
  try {
    const { ino, size, ctimeMs } = statSync(path)
    return `${ino} ${size} ${ctimeMs}`
  } catch {
    // `readKeys` reports the reason.
    return 'unreadable'
  }
}

function readKeys(env: Variables, rights: Rights): SshKeys {
  const problems: Problem[] = []
  const path = env[KNOWN_HOSTS] ?? ''
  const isUsersSetup = rights === 'own' && path === ''
  if (path === '' && !isUsersSetup) {
    const fix = 'write the path of a known_hosts file with the keys of all hosts that this worker may update'
    problems.push({ where: KNOWN_HOSTS, what: 'is missing', fix })
  }
  if (!env[KEY_FILE] && !env[AGENT] && !isUsersSetup)
    problems.push({ where: KEY_FILE, what: 'is missing', fix: `write the path of a private key, or set ${AGENT}` })
  const knownHosts = path === '' ? null : contentOf(KNOWN_HOSTS, path, problems)
  const privateKey = env[KEY_FILE] ? contentOf(KEY_FILE, env[KEY_FILE], problems) : null
  if (problems.length > 0)
    throw new PortError('refused', problems.map(({ where, what, fix }) => `${where}: ${what}; ${fix}`).join('. '))
  // `ssh` runs its commands with $SHELL, and a system account has none. A user's ProxyCommand may need the user's shell.
  const variables = isUsersSetup && env.SHELL?.endsWith('sh') ? env : { ...env, SHELL: '/bin/sh' }
  return { knownHosts, privateKey, agent: env[AGENT] || null, variables }
}

/** Checks the variables when the worker starts. All of them are optional, because not every worker uses SSH. */
export function readSshEnvironment(env: Variables) {
  const path = env[KNOWN_HOSTS]
  const problems: Problem[] = []
  for (const name of [KNOWN_HOSTS, KEY_FILE]) if (env[name]) contentOf(name, env[name], problems)
  const described = [{ name: 'SSH known hosts', value: path ?? 'none', from: path ? KNOWN_HOSTS : 'default' }]
  return { described, problems }
}

function contentOf(where: string, path: string, problems: Problem[]): SshFile | null {
  try {
    return { path, text: readFileSync(path, 'utf8') }
  } catch (error) {
    const what = `could not read ${path}: ${error instanceof Error && 'code' in error ? error.code : 'unknown error'}`
    problems.push({ where, what, fix: 'write the path of a readable file' })
    return null
  }
}
