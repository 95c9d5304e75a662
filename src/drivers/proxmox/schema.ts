import { z } from 'zod'

/** Perl writes a number as a string if it has read it from a file, and the reverse. */
const number = z.coerce.number()
const text = z.coerce.string()

/** VMs and containers. */
export const guestList = z.array(
  z.object({
    vmid: number,
    node: text,
    type: text,
    status: text.nullish(),
    template: number.nullish(),
    maxmem: number.nullish(),
  }),
)
export type Guest = z.output<typeof guestList>[number]

export const vmStatus = z.object({
  status: z.enum(['running', 'stopped']),
  qmpstatus: text.nullish(),
  lock: text.nullish(),
  agent: number.nullish(),
  ha: z.object({ state: text.nullish(), managed: number.nullish() }).nullish(),
})
export type VmStatus = z.output<typeof vmStatus>

export const vmConfig = z.record(z.string(), text)
export type VmConfig = z.output<typeof vmConfig>

/** Without the right Sys.Audit, a host has no sizes. */
export const hostList = z.array(
  z.object({ node: text, maxcpu: number.nullish(), maxmem: number.nullish(), mem: number.nullish() }),
)
export type Host = z.output<typeof hostList>[number]

export const pendingList = z.array(z.object({ key: text, pending: text.optional(), delete: number.nullish() }))
export const clusterStatus = z.array(z.object({ type: text, quorate: number.nullish() }))
export const rightsByPath = z.record(z.string(), z.record(z.string(), z.unknown()))
export const taskList = z.array(z.object({ type: text, endtime: number.nullish() }))
export const taskStatus = z.object({ exitstatus: text.nullish() })
export const taskLog = z.array(z.object({ t: text }))
/** Null if the change is already complete. */
export const taskId = z.string().nullable().catch(null)
