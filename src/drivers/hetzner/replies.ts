// The parts of Hetzner's replies that the driver reads (https://docs.hetzner.cloud/reference/cloud).
import { z } from 'zod'

const typeInLocation = z.object({
  name: z.string(),
  available: z.boolean().nullish(),
  deprecation: z.object({ unavailable_after: z.string() }).nullish(),
})

const serverType = z.object({
  name: z.string(),
  cores: z.number(),
  memory: z.number(),
  disk: z.number(),
  architecture: z.string(),
  storage_type: z.string(),
})

const offeredType = serverType.extend({ locations: z.array(typeInLocation) })

const server = z.object({
  id: z.number().transform(String),
  name: z.string(),
  status: z.string(),
  labels: z.record(z.string(), z.string()).nullish(),
  locked: z.boolean(),
  rescue_enabled: z.boolean(),
  iso: z.object({}).nullable(),
  location: z.object({ name: z.string() }),
  primary_disk_size: z.number(),
  server_type: serverType,
})

const error = z.object({ code: z.string(), message: z.string() })
const action = z.object({ id: z.number(), command: z.string(), status: z.string(), error: error.nullable() })

const page = z.object({
  meta: z.object({ pagination: z.object({ next_page: z.number().nullable(), total_entries: z.number().nullable() }) }),
})

export const serverReply = z.object({ server })
export const actionReply = z.object({ action })
export const errorReply = z.object({ error })
export const serversPage = page.extend({ servers: z.array(server) })
export const typesPage = page.extend({ server_types: z.array(offeredType) })

export type Server = z.output<typeof server>
export type ServerType = z.output<typeof serverType>
export type OfferedType = z.output<typeof offeredType>
export type TypeInLocation = z.output<typeof typeInLocation>
export type Action = z.output<typeof action>
export type ReportedError = z.output<typeof error>
export type Page = z.output<typeof page>
