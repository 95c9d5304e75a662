import { isDeepStrictEqual } from 'node:util'
import { type Access, type Reference, referencesIn } from '../core/access/access.ts'
import type { Problem } from '../core/model/problem.ts'
import type { Target } from '../core/model/spec.ts'
import { PortError } from '../ports/errors.ts'
import type { Executions } from '../ports/executions.ts'
import { CONTROL_PLANES, MACHINES } from '../providers/table.ts'
import { sayProblems } from '../spec/say-problems.ts'
import { createWorld, type OpenWorld } from './world.ts'

/**
 * The world of a worker with a user's own rights. It allows the files and addresses of this target, and refuses every
 * other target, because any client of the Temporal server can send it work.
 */
export function worldOfOneTarget(executions: Executions, access: Access, only: Target): OpenWorld {
  const world = createWorld(executions, { ...access, ...accessTo(only) }, 'own')
  const refusal: Problem = {
    where: 'cluster, kubernetes, machines, etcd',
    what: `must equal the spec of ${only.cluster} for which this worker was started`,
    fix: 'use noderoll run with your own spec',
  }
  const isTheOne = (target: Target): boolean => isDeepStrictEqual(asSent(target), asSent(only))
  return {
    ...world,
    isInCommand: true,
    checkTarget: (target) => (isTheOne(target) ? world.checkTarget(target) : [refusal]),
    // The gates of an open change can name other resources than the spec.
    checkGateResources: () => [],
    connect: async (target) => {
      if (!isTheOne(target)) throw new PortError('refused', sayProblems([refusal]), { notAllowed: true })
      return world.connect(target)
    },
  }
}

function accessTo(target: Target): Access {
  const machines = MACHINES[target.machines.provider]?.naming ?? {}
  const etcd = CONTROL_PLANES[target.etcd?.provider ?? '']?.naming ?? {}
  const lists: Partial<Record<Reference['part'], string[]>> = {}
  for (const { part, value } of referencesIn(target, machines, etcd)) lists[part] = [...(lists[part] ?? []), value]
  return lists
}

/** Temporal sends a target as JSON, which drops undefined fields. */
function asSent(target: Target): unknown {
  return JSON.parse(JSON.stringify(target))
}
