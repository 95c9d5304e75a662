import { attention, type Finding, refusal, warning, withRemedies } from '../findings/finding.ts'
import { risky } from '../findings/remedy.ts'
import { groupBy } from '../model/group-by.ts'
import type { Size } from '../model/machine.ts'
import { bounded, counted, sayNames } from '../text/lists.ts'
import { type Resize, shrinks } from './resize.ts'

/** With less, the unit is probably wrong. */
const LEAST_MEMORY_MIB = 512

/** Names each node that loses CPUs or memory. It is a warning only if the spec may not mean that. */
export function smallerNodes(resizes: readonly Resize[]): Finding[] {
  const alike = groupBy(resizes, ({ pool, from, to }) => `${pool} ${say(from)} ${to.offering}`)
  return [...alike.values()].flatMap(findingOf)
}

/** `resizes` are of one pool. */
export function unaskedShrinking(resizes: readonly Resize[]): Finding {
  const nodes = resizes.map(({ node }) => node.name)
  const [names, sizes] = [sayNames(nodes), resizes.slice(0, 1).map(({ from, to }) => `${say(from)} → ${say(to)}`)]
  const reason = `${names} would become smaller (${sizes.join()}), but this spec does not shrink all of pool ${resizes[0]?.pool}`
  return withRemedies(refusal('smallerNodes', names, reason), [
    {
      kind: 'skip',
      text: `to keep that size, add --skip-node ${bounded(nodes).join()}`,
      spec: { skipNodes: bounded(nodes) },
    },
    risky('accept', {
      text: `add --node ${bounded(nodes).join()}`,
      spec: { nodes: bounded(nodes) },
      risk: 'its pods may no longer fit',
    }),
  ])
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
