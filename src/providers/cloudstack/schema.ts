import { z } from 'zod'

/** Very old CloudStack versions return numbers instead of texts. */
const id = z.union([z.string(), z.number()]).transform(String)
const text = z.string().nullish()
const number = z.coerce.number().nullish()
const flag = z.union([z.boolean(), z.string().transform((value) => value === 'true')]).nullish()

const owner = { account: text, domainid: id.nullish() }
const nic = z.array(z.object({ ipaddress: text, isdefault: flag })).nullish()

export const clusterAnswer = z.object({
  id,
  name: z.string(),
  state: z.string(),
  ...owner,
  zoneid: id.nullish(),
  clustertype: text,
  autoscalingenabled: flag,
  /** The offering of new nodes, unless the cluster has an offering for their type, such as `workerofferingname`. */
  serviceofferingname: text,
  workerofferingname: text,
  controlofferingname: text,
  etcdofferingname: text,
  serviceofferingid: id.nullish(),
  workerofferingid: id.nullish(),
  controlofferingid: id.nullish(),
  etcdofferingid: id.nullish(),
  virtualmachines: z.array(z.object({ id, name: text, nic, isetcdnode: flag, isexternalnode: flag })).nullish(),
})

export type CksCluster = z.output<typeof clusterAnswer>

export const groupAnswer = z.object({ id, name: z.string(), type: text, ...owner })

export type Group = z.output<typeof groupAnswer>

export const vmAnswer = z.object({
  id,
  name: z.string(),
  state: z.string(),
  serviceofferingid: id.nullish(),
  serviceofferingname: text,
  cpunumber: number,
  memory: number,
  affinitygroup: z.array(groupAnswer).nullish(),
  /** The last job on this VM. `jobstatus` is 0 while the job runs. */
  jobid: id.nullish(),
  jobstatus: number,
})

export type Vm = z.output<typeof vmAnswer>

/** `size` is in bytes. */
export const volumeAnswer = z.object({ id, size: number, virtualmachineid: id.nullish(), diskofferingid: id.nullish() })

export type Volume = z.output<typeof volumeAnswer>

/** `rootdisksize` is in GiB. It is 0 if the root disk can have any size. */
export const offeringAnswer = z.object({
  id,
  name: z.string(),
  cpunumber: number,
  memory: number,
  rootdisksize: number,
  /** True if the offering does not set CPU and memory, so that each VM can have different values. */
  iscustomized: flag,
  diskofferingstrictness: flag,
  diskofferingid: id.nullish(),
  storagetype: text,
  /** Separated by commas. */
  storagetags: text,
  encryptroot: flag,
})

export type Offering = z.output<typeof offeringAnswer>

export const diskOfferingAnswer = z.object({ id, disksizestrictness: flag })

export const submittedAnswer = z.object({ jobid: id })

/** `jobresult` is missing while the job runs, and sometimes after a failure. */
export const jobAnswer = z.object({
  jobstatus: z.coerce.number(),
  jobresultcode: number,
  jobresult: z.unknown().optional(),
})

export const errorAnswer = z.object({ errorcode: number, cserrorcode: number, errortext: text })

/** The CloudStack settings in a spec. The URL and the API keys are settings of the worker. */
export const cloudStackOptions = z.strictObject({
  cluster: z.string().min(1).describe('name or id of the Kubernetes cluster in CloudStack'),
  projectId: z.guid('must be the id of a project').optional().describe('id of the project that contains the cluster'),
  allowOneWayChange: z
    .boolean()
    .optional()
    .describe('change an offering even if noderoll cannot restore the old one after a failure. Default: false'),
  matchStorageTags: z
    .boolean()
    .optional()
    .describe('the value of the server setting match.storage.pool.tags.with.disk.offering. Default: true'),
})

export type CloudStackOptions = z.output<typeof cloudStackOptions>
