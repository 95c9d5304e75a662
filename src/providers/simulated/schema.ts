import { z } from 'zod'
import { isPlainAddress } from '../../core/access/address.ts'

const affinityGroup = z.object({ name: z.string(), explicitDedication: z.boolean() })

/** A machine as the simulated cloud returns it. The fields have the same names as in noderoll's `Machine`. */
export const machineAnswer = z.object({
  id: z.string(),
  cluster: z.string(),
  name: z.string(),
  providerId: z.string(),
  power: z.enum(['running', 'stopped', 'starting', 'stopping', 'unknown']).catch('unknown'),
  operation: z.string().nullable(),
  offering: z.string(),
  rootDiskGiB: z.number(),
  rootDiskFixed: z.string().nullable(),
  affinityGroups: z.array(affinityGroup),
  cpu: z.number(),
  memoryMiB: z.number(),
})

export const hostsAnswer = z.object({ machines: z.array(z.object({ id: z.string(), hostname: z.string() })) })

export const machinesAnswer = z.object({ machines: z.array(machineAnswer) })

export const offeringsAnswer = z.object({
  offerings: z.array(z.object({ name: z.string(), cpu: z.number().nullish(), memoryMiB: z.number().nullish() })),
})

export const affinityGroupsAnswer = z.object({ affinityGroups: z.array(affinityGroup) })

/** Response to a change request or to a read of the cluster. Contains the id of the operation in progress, or null. */
export const startedAnswer = z.object({ operation: z.string().nullable() })

export const operationAnswer = z.object({
  state: z.enum(['running', 'done', 'capacity', 'failed']),
  why: z.string().nullable(),
})

export const problemAnswer = z.object({ code: z.string(), message: z.string() })

/** A 64-bit number. The simulated cloud returns it as text, like etcd's HTTP gateway. */
const uint64 = z.string().regex(/^\d{1,20}$/)

export const etcdMembersAnswer = z.object({
  members: z.array(
    z.object({ ID: uint64, name: z.string(), isLearner: z.boolean().default(false), machine: z.string() }),
  ),
})

export const etcdHealthAnswer = z.object({ health: z.string() })

export const etcdStatusAnswer = z.object({ leader: uint64, raftAppliedIndex: uint64 })

export const simulatedOptions = z.strictObject({
  url: z
    .url({ protocol: /^https?$/ })
    .refine(isPlainAddress, 'must be http://address:port without a path')
    .describe('address of the simulated cloud'),
  cluster: z.string().min(1).describe('name of the cluster in the simulated cloud'),
})

export type SimulatedOptions = z.infer<typeof simulatedOptions>
