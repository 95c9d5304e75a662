import { failure } from '../../api/failures.ts'
import { identityAmong, sayIdentity } from '../../core/hosts/identity.ts'
import { type Machine, sayPower } from '../../core/model/machine.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { Step } from '../run/define-step.ts'

/** Throws if a host is not this Node. Returns the reasons to wait if noderoll cannot prove that it is. */
export async function proveHost(
  { connections, attempt }: Step,
  machine: Machine | null,
  node: NodeRecord | null,
): Promise<string[]> {
  if (machine?.host === undefined || node === null) return []
  const { name, host } = machine
  if (host.bootId === undefined) return [sayPower(`host ${name}`, machine)]
  if (host.bootId === node.bootId) return []
  const found = identityAmong(await connections.cluster.nodes(attempt.signal))(host, node)
  if (found.kind === 'same') return []
  const { what, fix } = sayIdentity(found, host, node)
  if (found.kind === 'unproven') return [`host ${name} ${what}; ${fix}`]
  throw failure('PreflightFailed', `host ${name} ${what}; ${fix}`)
}
