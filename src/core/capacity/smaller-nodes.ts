import { attention, type Finding, warning } from '../findings/finding.js'
import type { Size } from '../model/machine.js'
import { counted, sayNames } from '../text/lists.js'
import { type Resize, shrinks } from './resize.js'

/** With less, the unit is probably wrong. */
const LEAST_MEMORY_MIB = 512

/** Names each node that loses CPUs or memory. It is a warning only if the spec may not mean that. */
export function smallerNodes(resizes: readonly Resize[]): Finding[] {
  const alike = new Map<string, Resize[]>()
  for (const resize of resizes) {
    const key = `${resize.pool} ${say(resize.from)} ${resize.to.offering}`
    alike.set(key, [...(alike.get(key) ?? []), resize])
  }
  return [...alike.values()].flatMap(findingOf)
}

function findingOf(alike: readonly Resize[]): Finding[] {
  const [first] = alike
  const smaller = first && [first.to, ...first.fallbacks].find((to) => shrinks({ ...first, to }))
  if (!smaller) return []
  const { pool, from, to, fallbacks } = first
  const names = sayNames(alike.map(({ node }) => node.name))
  const reason = `${names} ${alike.length === 1 ? 'becomes' : 'become'} smaller: ${say(from)} → ${say(smaller)}`
  const field = `pools.${pool}.offering`
  if ((smaller.memoryMiB ?? Infinity) < LEAST_MEMORY_MIB)
    return [warning('smallerNodes', names, `${reason}. That is too little memory for a node`, `check ${field}`)]
  if (smaller !== to) return [attention('smallerNodes', names, `if ${to.offering} is not available, ${reason}`)]
  const larger = fallbacks.find((one) => !shrinks({ ...first, to: one }))
  if (larger === undefined) return [attention('smallerNodes', names, reason)]
  const fix = `To get ${larger.offering}, put it first in ${field}, or give each size its own pool`
  return [warning('smallerNodes', names, `${reason}, because ${to.offering} is the first size in the list`, fix)]
}

function say({ cpu, memoryMiB }: Size): string {
  const memory = memoryMiB && (memoryMiB < 1024 ? `${memoryMiB} MiB` : `${Math.round(memoryMiB / 102.4) / 10} GiB`)
  return [cpu && counted(cpu, 'CPU'), memory].filter(Boolean).join(' and ')
}
