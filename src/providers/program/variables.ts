import { BUILT_IN_DRIVERS, isBuiltIn, type Variables } from '../../core/program/built-in-drivers.ts'

const FOR_ALL_DRIVERS = [
  /^(PATH|HOME|USER|TMPDIR|XDG_RUNTIME_DIR)$/i,
  /^(HTTPS?|NO)_PROXY$/i,
  /^(SSH_AUTH_SOCK|NODEROLL_SSH_(KEY_FILE|KNOWN_HOSTS))$/i,
  /^(NODE_USE_SYSTEM_CA|NODE_EXTRA_CA_CERTS|SSL_CERT_(FILE|DIR))$/,
]
const FOR_OWN_DRIVERS = /^NODEROLL_PROGRAM_\w+$/i

/** Keeps the worker's secrets, and the logins of other platforms, away from a driver. */
export function variablesFor(program: string, env: Variables): Variables {
  const patterns = [...FOR_ALL_DRIVERS, isBuiltIn(program) ? BUILT_IN_DRIVERS[program].variables : FOR_OWN_DRIVERS]
  return Object.fromEntries(Object.entries(env).filter(([name]) => patterns.some((pattern) => pattern?.test(name))))
}
