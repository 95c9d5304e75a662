import { z } from 'zod'
import type { Selector } from '../core/model/pool.ts'
import { acceptDataLoss } from './data-loss.ts'
import { drain } from './drain.ts'
import { clusterName, duration, kubernetes, maxSurge, maxUnavailable, minAvailable, providerOptions } from './fields.ts'
import { jobShape } from './job.ts'
import { notifyField } from './notify.ts'
import { poolStages, steeringShape } from './steering.ts'
import { testPod } from './test-pod.ts'
import { workloads } from './workloads.ts'

const names = z.array(z.string().min(1))

const select = z
  .strictObject({
    labels: z
      .record(z.string().min(1), z.string())
      .refine((labels) => Object.keys(labels).length > 0, 'must have at least one label')
      .optional()
      .describe('labels that select the nodes of the pool. Other nodes must not have these labels'),
    machines: names
      .min(1)
      .optional()
      .describe(
        'names of machines or of whole scale sets, as the provider lists them. A new machine needs its own entry, unless its scale set has one',
      ),
    all: z.literal(true).optional().describe('remove the stored selector: select all nodes of the type of the pool'),
  })
  .refine(
    ({ labels, machines, all }) => [labels, machines, all].filter(Boolean).length === 1,
    'must have either labels or machines, or all: true',
  )
  .transform(({ labels, machines }): Selector => {
    if (labels !== undefined) return { kind: 'labels', labels }
    return machines === undefined ? { kind: 'rest' } : { kind: 'machines', names: machines }
  })
  .describe(
    'which nodes or machines belong to the pool. Default: the stored selector. Without any selector, a control pool has all ' +
      'control plane nodes, and the pool worker has all other nodes, except dedicated etcd nodes',
  )

export const poolSchema = z.strictObject({
  type: z
    .enum(['control', 'worker', 'etcd'])
    .optional()
    .describe('type of the machines. Required unless the pool is named control, worker or etcd'),
  select: select.optional(),
  offering: z
    .union([z.string().min(1), names.min(1)], 'must be the name of an offering, or a list of names')
    .optional()
    .describe('offering (VM size) of the machines, or a list of accepted offerings in order of preference'),
  rootDiskGiB: z
    .int('must be a whole number of GiB')
    .min(1)
    .optional()
    .describe(
      'size of the root disk in GiB. noderoll grows a smaller disk, and refuses the rollout if a disk is larger',
    ),
  imageVersion: z
    .string()
    .min(1)
    .optional()
    .describe('version of the image for the root disk, such as 1.31.0. Only for machines of Azure scale sets'),
  affinityGroups: names
    .refine((groups) => new Set(groups).size === groups.length, 'contains the same group twice')
    .optional()
    .describe(
      'names of the affinity groups of each machine. If the list is empty, noderoll does not change the groups',
    ),
  maxSurge: maxSurge
    .optional()
    .describe(
      'how many machines noderoll may add to the pool at the same time: a number such as 1, or a percentage such as ' +
        '"25%", rounded up. Only for machines that noderoll replaces, such as those of Azure scale sets. Default: 1',
    ),
  maxUnavailable: maxUnavailable
    .optional()
    .describe(
      'how many nodes of the pool may be unavailable at the same time: a number such as 2, or a percentage such as ' +
        '"25%", rounded down. If other nodes use it up, one more still restarts. Only for worker pools. Default: 1, ' +
        'or 0 if noderoll replaces the machines',
    ),
  minAvailable: minAvailable
    .optional()
    .describe(
      'the other way to write maxUnavailable: the size of the pool minus that limit. A number such as 8, or a ' +
        'percentage such as "75%", rounded up',
    ),
  stages: poolStages,
})

/** These fields define how noderoll reaches a cluster. All workflows accept them. */
const targetShape = {
  cluster: clusterName.describe('name of the cluster'),
  kubernetes: kubernetes.describe('how the worker connects to the cluster'),
  machines: providerOptions.describe('provider of the machines, and its options'),
  etcd: providerOptions
    .optional()
    .describe(
      'how noderoll checks etcd and the API servers. Required if the spec or the cluster has a control or etcd pool, ' +
        'unless the provider of the machines is ssh. Default: through SSH for the provider ssh',
    ),
}

/** The input of the workflows `clusterRollout` and `planRollout`, as users write it. */
export const rolloutSchema = z.strictObject({
  $schema: z.string().optional().describe('path of the JSON Schema, for editors. noderoll ignores it'),
  ...targetShape,
  pools: z
    .record(z.string().min(1), poolSchema)
    // Every JavaScript object has built-in properties such as `constructor`. A pool with such a name would cause
    // errors.
    .refine(
      (pools) => !Object.keys(pools).some((name) => name in Object.prototype),
      'has a pool with a reserved name, such as constructor; rename that pool',
    )
    .default({})
    .describe('settings of the pools, by pool name. Settings that you omit keep their stored values'),
  rollout: z
    .boolean()
    .default(false)
    .describe('true: change the machines that are out of date. false: only store the settings'),
  only: names
    .min(1)
    .optional()
    .describe(
      'names of the pools to roll. In other pools, noderoll only completes nodes that an earlier rollout left ' +
        'unfinished. Default: all pools',
    ),
  ...jobShape,
  overrideMaxUnavailable: maxUnavailable
    .refine((limit) => Object.values(limit)[0] !== 0, 'must be at least 1')
    .optional()
    .describe(
      'limit of all worker pools in this rollout, as set by --max-unavailable. Replaces their maxUnavailable, ' +
        'minAvailable and serial_nodes',
    ),
  startStopped: z.boolean().default(true).describe('also update and start the machines that are stopped'),
  selfHosted: z
    .boolean()
    .default(false)
    .describe("allow a rollout of the cluster that runs Temporal or noderoll's only worker"),
  slowStart: z
    .boolean()
    .default(true)
    .describe(
      "true: change single nodes until a changed one has run pods, then add three nodes at a time for each finished one, up to the pool's limit",
    ),
  zones: z
    .enum(['oneAtATime', 'together'])
    .default('oneAtATime')
    .describe(
      'oneAtATime: finish the nodes of one zone before the next zone of the pool begins. together: ignore zones',
    ),
  acceptApiDowntime: z
    .boolean()
    .optional()
    .describe(
      'true: also change the only control node of a cluster. The Kubernetes API is down while it restarts. Default: false',
    ),
  acceptDataLoss: acceptDataLoss
    .optional()
    .describe('data that a replacement, a reimage or an eviction may erase. See docs/applications.md'),
  drain: drain.prefault({}).describe('how noderoll drains nodes. See docs/applications.md'),
  workloads: workloads.optional().describe('how noderoll checks that workloads recover. See docs/applications.md'),
  ...steeringShape,
  notify: notifyField.optional(),
  preflight: z
    .strictObject({
      timeout: duration(1)
        .prefault(600)
        .describe('how long noderoll waits for the other nodes to become healthy before it starts a batch'),
      tolerateUnready: z.int().min(0).default(0).describe('how many worker nodes outside the batch may be NotReady'),
    })
    .prefault({})
    .describe('conditions for the start of a batch'),
  verify: z
    .strictObject({
      timeout: duration(1)
        .prefault(900)
        .describe('time limit for a node to become healthy after its machine has started'),
      settle: duration(0)
        .prefault(5)
        .describe('how long a node must stay healthy before noderoll uncordons it. 0: one check is enough'),
      testPod,
      criticalPods: z
        .enum(['wait', 'ignore'])
        .default('wait')
        .describe(
          'wait: static pods and pods with a system-* priority class must be Ready, too. ignore: do not check them',
        ),
      startupTaints: z
        .array(z.string().regex(/^[^\s:=]+$/, 'must be the key of a taint, without value and effect'))
        .default([])
        .describe(
          'keys of taints that a node may have after its start. noderoll ignores these taints when it uncordons the node',
        ),
      mayLose: z
        .array(z.string().regex(/^[^\s=]+$/, 'must be a name such as nvidia.com/gpu or kube-system/kube-vip'))
        .default([])
        .describe(
          'what a node may lose in its change: names of extended resources, keys of labels, static pods or DaemonSets as namespace/name, and over SSH services (NAME.service) and mount points',
        ),
    })
    .prefault({})
    .describe('conditions that a node must meet before noderoll uncordons it'),
  batchTimeout: duration(1)
    .prefault(1800)
    .describe(
      'time limit of a node from its preflight until its machine is stopped. Must be at least drain.timeout plus ' +
        'changeReserve. It becomes their sum plus 5m if its default is too short, or if the spec sets a drain.timeout ' +
        'that needs more',
    ),
  changeReserve: duration(1)
    .prefault(600)
    .describe('noderoll stops a machine only if at least this time remains before batchTimeout'),
  machineTimeout: duration(1)
    .prefault(900)
    .describe(
      'time limit of each of these steps: stop, change and start a machine. batchTimeout does not limit these steps',
    ),
  releaseTimeout: duration(1)
    .prefault(86_400)
    .describe('how long noderoll keeps trying to store the result and release the Lease at the end of a rollout'),
})

export type RolloutRequest = z.input<typeof rolloutSchema>
/** The input for a job that only drains nodes. It needs no `machines`. */
export type DrainRequest = Omit<RolloutRequest, 'machines'> & { drainNodes: NonNullable<RolloutRequest['drainNodes']> }
export type CheckedRequest = z.output<typeof rolloutSchema>

/** The input of the workflows `releaseCluster` and `clusterStatus`. */
export const targetSchema = z.strictObject({
  ...targetShape,
  takeOver: z
    .string()
    .min(1)
    .optional()
    .describe(
      'only for releaseCluster: take the Lease from this rollout. Copy the value from the ClusterBusy error. Use this ' +
        'field only if that rollout no longer exists',
    ),
  page: z.int().min(0).default(0).describe('only for clusterStatus: page of the node names. The first page is 0'),
})

/** Lets each workflow take the spec of a rollout. An unknown field stays, so that a typo is still a mistake. */
export function withoutRolloutFields(request: unknown): unknown {
  if (typeof request !== 'object' || request === null || Array.isArray(request)) return request
  const isIgnored = (field: string): boolean => Object.hasOwn(rolloutSchema.shape, field) && !(field in targetShape)
  return Object.fromEntries(Object.entries(request).filter(([field]) => !isIgnored(field)))
}

/** Reads only the fields that define how noderoll reaches a cluster. Ignores all other fields. */
export const targetInSchema = z.object(targetShape)

/** Creates the JSON Schema of a spec as users write it. */
export function writtenJsonSchema(schema: z.ZodType): z.core.JSONSchema.BaseSchema {
  return z.toJSONSchema(schema, { io: 'input' })
}
