import { createHash } from 'node:crypto'
import { z } from 'zod'
import { printableLine } from '../../core/text/printable.ts'

const seconds = z.number().min(0)

export const wantedFile = z.strictObject({
  /** Without spaces and quotes, so that a shell script can read it from a line of text. */
  path: z.string().regex(/^\/[\w.:@+/-]+$/),
  sha256: z.string().regex(/^[0-9a-f]{64}$/, 'must have 64 hexadecimal digits'),
  mode: z.string().regex(/^[0-7]{3,4}$/),
  owner: z.string().regex(/^[\w-]+:[\w-]+$/, 'must be user:group'),
})

/** A service as it must be on one host. noderoll stores this object on the host as JSON, for later rollouts. */
export const wantedService = z.strictObject({
  name: z.string().regex(/^[\w@.-]+$/),
  role: z.enum(['etcd', 'control', 'worker']),
  version: z.string().nullable(),
  files: z.array(wantedFile),
  drain: z.boolean(),
  /** Set if services.yaml turns off the drain before a new minor version of the kubelet. */
  neverDrains: z.literal(true).optional(),
  health: z.strictObject({
    command: z.string().nullable(),
    delaySeconds: seconds,
    intervalSeconds: seconds,
    timeoutSeconds: seconds,
    periodSeconds: seconds,
    precheck: z.literal(false).optional(),
  }),
})

export type WantedFile = z.output<typeof wantedFile>
export type WantedService = z.output<typeof wantedService>

/** The text that noderoll stores on the host: the service as JSON, then one line for each file. */
export function manifestOf(service: WantedService): string {
  const files = service.files.map(({ path, sha256, mode, owner }) => `${sha256} ${mode} ${owner} ${path}\n`)
  return `${JSON.stringify(service)}\n${files.join('')}`
}

export function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}

/** Reads the first line of a manifest. Returns [] if the line is not valid: another program may have changed it. */
export function readManifest(firstLine: string): WantedService[] {
  try {
    return [wantedService.parse(JSON.parse(printableLine(firstLine)))]
  } catch {
    return []
  }
}
