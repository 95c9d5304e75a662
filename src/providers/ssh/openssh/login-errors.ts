import { printableLine } from '../../../core/text/printable.ts'
import { inShell } from '../../../core/text/shell-word.ts'
import { PortError } from '../../../ports/errors.ts'
import type { Login } from './login.ts'

/** What `ssh` prints for each fault. The first match applies. */
const FAULTS = [
  ['revokedHostKey', /REVOKED HOST KEY/],
  ['changedHostKey', /REMOTE HOST IDENTIFICATION HAS CHANGED/],
  ['unknownHostKey', /^Host key verification failed/m],
  ['noForwarding', /open failed: administratively prohibited/],
  ['noAlgorithm', /^Unable to negotiate with/m],
  // pam_nologin refuses all users except root while a host starts or stops.
  ['temporary', /System is (booting up|going down)/],
  ['tooManyKeys', /Too many authentication failures/],
  ['unreadableKey', /^Load key .*: (invalid format|error in libcrypto)[\s\S]*Permission denied \(/m],
  ['denied', /Permission denied \(/],
] as const

export type Fault = (typeof FAULTS)[number][0]

export function faultIn(log: string): Fault {
  return FAULTS.find(([, pattern]) => pattern.test(log))?.[0] ?? 'temporary'
}

/** Explains why `ssh` ended before the login. `log` is all that it printed. */
export function loginError(
  log: string,
  { where, user, destination, knownHosts, hasProxy, keyConversion }: Omit<Login, 'args' | 'hostKeys' | 'identities'>,
): PortError {
  const refused = (message: string): PortError => new PortError('refused', message, { notAllowed: true })
  const said = printableLine(lastLinesOf(log)).slice(-300) || 'ssh ended without a reason'
  const file = knownHosts === null ? 'your known_hosts file' : `${knownHosts} on each noderoll worker`
  const key = hasProxy ? 'its host key or that of its jump host' : 'its host key'
  switch (faultIn(log)) {
    case 'revokedHostKey':
      return refused(`${where}: ${key} is revoked; create a new key on the host, and add it to ${file}`)
    case 'changedHostKey': {
      const now = /^SHA256:[\w+/]+/m.exec(log)?.[0] ?? 'another key'
      return refused(`${where}: ${key} has changed to ${now}. If you expected this change, replace the key in ${file}`)
    }
    case 'unknownHostKey': {
      const fix =
        knownHosts === null ? `to check and add it, run: ssh ${inShell(destination)}` : `add the key to ${file}`
      return refused(`${where}: ${key} is not known; ${fix}`)
    }
    case 'noForwarding':
      return refused(
        `the jump host forbids connections to ${where}; check AllowTcpForwarding and PermitOpen in its sshd_config, or set machines.jump: none to connect directly`,
      )
    case 'noAlgorithm':
      return refused(`could not connect to ${where}: ${said}; update the SSH server of the host`)
    case 'tooManyKeys':
      return refused(
        `${where} ended the login of user ${user} after too many wrong keys; check machines.user, and name the right key in NODEROLL_SSH_KEY_FILE${knownHosts === null ? ', or with IdentityFile and IdentitiesOnly in ~/.ssh/config' : ''}`,
      )
    case 'unreadableKey':
      return refused(
        `could not log in to ${where}: ssh cannot read the private key; ${keyConversion ?? 'use a key in the OpenSSH or PEM format'}`,
      )
    case 'denied': {
      const fix =
        knownHosts === null
          ? `set machines.user, or add your key with ssh-add. The login must work without a question; to test it, run: ssh ${inShell(destination)}`
          : 'check NODEROLL_SSH_KEY_FILE or the SSH agent of the worker, machines.user, and authorized_keys on the host. A key with a passphrase needs an agent'
      return refused(
        `${where}${hasProxy ? ' or its jump host' : ''} does not accept the SSH key for user ${user}; ${fix}`,
      )
    }
    case 'temporary':
      return new PortError('unreachable', `could not connect to ${where}: ${said}`)
  }
}

/** Leaves out the lines that only follow from the failure of a jump host. */
function lastLinesOf(log: string): string {
  const lines = log.split(/[\r\n]+/).filter((line) => line !== '' && !/UNKNOWN port|^stdio forwarding/i.test(line))
  return lines.slice(-2).join('; ')
}
