import { z } from 'zod'
import { isPlainAddress } from '../../core/access/address.ts'

/** A list of `name=https://address:port`. Each name is the name of a node, or of a machine that has no node. */
const addresses = z
  .array(z.string().refine(isNamedAddress, 'must be name=https://address:port without a path'))
  .min(1)
  .refine(hasEachNameOnce, 'must contain each name only once')

function hasEachNameOnce(list: readonly string[]): boolean {
  return new Set(list.map((one) => one.split('=')[0])).size === list.length
}

function isNamedAddress(text: string): boolean {
  const [, address] = /^[^=\s]+=(.+)$/.exec(text) ?? []
  return address !== undefined && isPlainAddress(address)
}

const addressesOf = (what: string) =>
  addresses.optional().describe(`${what}. Default: the addresses in the static pods of kubeadm`)
const file = (what: string) => z.string().min(1).optional().describe(`file on the worker with ${what}`)

const apiServers = {
  apiServers: addressesOf('URL of the API server on each control node, as name=URL with the name of the node'),
  apiServerCaFile: file(
    'the CA certificate of the API servers. Default: the CA certificates of the system and of the kubeconfig',
  ),
}

/** Schema of the providers `etcd` and `etcd-metrics`. `urls` is the kind of member URL: `client` or `metrics`. */
const membersAt = (urls: string) =>
  z
    .strictObject({
      members: addressesOf(
        `${urls} URL of each expected etcd member, as name=URL with the name of its node or machine`,
      ),
      caFile: file('the CA certificate of etcd. Default: the CA certificates of the system'),
      certFile: file('the client certificate for etcd'),
      keyFile: file('the private key of the client certificate in certFile'),
      ...apiServers,
    })
    .refine(({ certFile, keyFile }) => (certFile === undefined) === (keyFile === undefined), {
      message: 'must be set together with keyFile',
      path: ['certFile'],
    })

/** `provider: etcd`. Through the client URLs, noderoll can read the member list and alarms, and move the leadership. */
export const etcdOptions = membersAt('client')

/** `provider: etcd-metrics`. The metrics URLs (kubeadm: port 2381) provide no member list. */
export const etcdMetricsOptions = membersAt('metrics')

/** `provider: etcd-api-server`. Each API server reports the health of the etcd member on the same machine. */
export const etcdApiServerOptions = z.strictObject({
  ...apiServers,
  localMembers: z
    .boolean()
    .optional()
    .describe(
      'confirms that each API server uses only the etcd member on its own machine. Required if no static pods show this',
    ),
})

const HOST = String.raw`(?:\w[\w.-]*|\[[\da-fA-F:.]+\])(?::\d{1,5})?`

/** `provider: ssh`. noderoll finds the addresses and certificates on the hosts. */
export const etcdSshOptions = z.strictObject({
  hosts: z
    .array(z.string().regex(new RegExp(String.raw`^\w[\w.-]*(?:=${HOST})?$`), 'must be name or name=address:port'))
    .min(1)
    .refine(hasEachNameOnce, 'must contain each name only once')
    .optional()
    .describe(
      'SSH address of each control-plane and etcd machine, as name=address:port with the name of its node or machine. ' +
        'Default: the hosts in machines, or the addresses of the Nodes',
    ),
  user: z
    .string()
    .regex(/^\w[\w.@-]*$/, 'must be the name of a user')
    .optional()
    .describe('user for SSH. A user other than root needs sudo'),
  jump: z
    .string()
    .regex(/^(?:\w[\w.-]*@)?\w[\w.-]*(?::\d{1,5})?$/, 'must be host, user@host or user@host:port')
    .optional()
    .describe('jump host, as user@host:port'),
})

export type EtcdSshOptions = z.output<typeof etcdSshOptions>

/** A 64-bit number. etcd's HTTP gateway returns it as text, and omits fields that are zero, empty or false. */
const uint64 = z.string().regex(/^\d{1,20}$/)

export const memberListAnswer = z.object({
  members: z.array(
    z.object({
      ID: uint64,
      // The name is empty if the member was added but has never started.
      name: z.string().default(''),
      isLearner: z.boolean().default(false),
      clientURLs: z.array(z.string()).default([]),
    }),
  ),
})

export const statusAnswer = z.object({
  header: z.object({ member_id: uint64 }),
  leader: uint64.default('0'),
  raftAppliedIndex: uint64.default('0'),
})

export const alarmsAnswer = z.object({
  alarms: z.array(z.object({ memberID: uint64.default('0'), alarm: z.string().default('NONE') })).default([]),
})

export const healthAnswer = z.object({ health: z.string() })

export const versionAnswer = z.object({ gitVersion: z.string().regex(/^[\w.+-]{1,80}$/) })
