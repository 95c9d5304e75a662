// Reads the descriptions of common installations in this folder. README.md explains their fields.

import { readFileSync } from 'node:fs'
import { parse } from 'yaml'
import { z } from 'zod'

const TEXTS = z.array(z.string()).default([])
const PROBES = z.array(z.enum(['readiness', 'liveness', 'startup'])).default([])

const VOLUME = z.strictObject({
  is: z.union([z.enum(['emptyDir', 'memory', 'ephemeral', 'claim']), z.string().startsWith('/')]),
  type: z.string().optional(),
  main: TEXTS,
  other: TEXTS,
  sidecar: TEXTS,
  init: TEXTS,
})

const WORKLOAD = z.strictObject({
  owner: z.string(),
  data: TEXTS,
  withoutRestarts: z.enum(['run', 'server']).optional(),
  pinnedBy: z.enum(['selector', 'operator']).optional(),
  labels: z.record(z.string(), z.string()).default({}),
  annotations: z.record(z.string(), z.string()).default({}),
  readinessGate: z.string().optional(),
  probes: PROBES,
  otherProbes: PROBES,
  sidecarProbes: PROBES,
  volumes: z.record(z.string(), VOLUME).default({}),
})

const INSTALLATION = z.strictObject({
  name: z.string(),
  sources: TEXTS,
  note: z.string().optional(),
  includes: TEXTS,
  omitted: z.number().default(0),
  workloads: z.record(z.string(), WORKLOAD).default({}),
})

export type Volume = z.output<typeof VOLUME>
export type Workload = z.output<typeof WORKLOAD>
export type Installation = z.output<typeof INSTALLATION>

/** The rules were written with these groups at hand. Each has a file of its name. */
export const TUNED = ['clusters', 'addons', 'stores', 'runs'] as const

export type Group = (typeof TUNED)[number] | 'untuned'

export function installationsOf(group: Group): Installation[] {
  const all = z.array(INSTALLATION).parse(parse(readFileSync(new URL(`${group}.yaml`, import.meta.url), 'utf8')))
  return all.map((one) => {
    const parts = one.includes.map((name) => {
      const part = all.find((other) => other.name === name)
      if (!part) throw new Error(`${one.name} includes ${name}, but ${group}.yaml has no such installation`)
      return part
    })
    return {
      ...one,
      omitted: parts.reduce((sum, { omitted }) => sum + omitted, one.omitted),
      workloads: Object.assign({}, ...parts.map(({ workloads }) => workloads), one.workloads),
    }
  })
}
