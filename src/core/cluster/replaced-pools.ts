// Which pools does Terraform delete after its module has succeeded? It tells no provisioner, so the nodes must show it.

import { beforeOf } from '../marks/before-drain.ts'
import type { NodeRecord } from '../model/node.ts'
import { sayNames } from '../text/lists.ts'
import { matches } from './drain-roles.ts'

/** The label of a pool to which a move has not succeeded yet. Its value is the id of the module. */
export const UNFINISHED_MOVE = 'noderoll.io/unfinished-move'
const MOST_NAMED = 30

export interface Replacement {
  readonly module: string
  /** The labels of the old and the new pool, and the one label that names the new pool. */
  readonly selector: string
  readonly to: string
  /** The time of the module's first plan, by the clock of the cluster. Missing once an apply with it has succeeded. */
  readonly firstPlanMs?: number | undefined
  /** The user's own answer. */
  readonly replaces?: readonly string[] | undefined
}

/** `isNew` means that the pool gets `UNFINISHED_MOVE`, because a later apply can replace it, too. */
export type Replaced = { readonly isNew?: boolean } & (
  | { readonly move: string }
  | { readonly nothingToMove: string }
  | { readonly refusal: string; readonly question?: readonly string[] }
)

export function replacedBy(call: Replacement, nodes: readonly NodeRecord[]): Replaced {
  const { module, selector, to, firstPlanMs, replaces } = call
  const [key = '', pool = ''] = to.split('=')
  const poolsOf = (some: readonly NodeRecord[]): string[] => [...new Set(some.map(({ labels }) => labels[key] ?? ''))]
  const [own, others] = [nodes.filter(matches(to)), nodes.filter((node) => node.labels[key] !== pool)]
  const tried = others.filter(({ labels }) => labels[UNFINISHED_MOVE] === module)
  const failed = poolsOf(tried)
  const labelled = others.filter((node) => matches(selector)(node) && !failed.includes(node.labels[key] ?? ''))
  const suspects = poolsOf(labelled).sort()
  const move = (pools: readonly string[], isNew = true): Replaced => {
    const all = [...new Set([...pools, ...failed])].sort()
    if (all.length === 0) return { nothingToMove: `"replaces" says that ${pool} replaces no pool` }
    return { move: all.length === 1 ? `${key}=${all}` : `${key} in (${all})`, isNew }
  }
  const ask = (why: string, isNew = true): Replaced => ({
    refusal: why,
    question: sayQuestion(pool, poolsOf(others)),
    isNew,
  })
  const shared = `${selector} also matches ${sayNames(suspects.map((name) => name || `nodes without ${key}`))}`

  if (replaces !== undefined) {
    const unknown = sayNames(replaces.filter((name) => name === '' || !poolsOf(others).includes(name)))
    if (unknown !== '') return ask(`"replaces" names ${unknown}, but that is no other pool with nodes`)
    // A pool can have the name of an earlier one, whose entry is still there.
    if (replaces.length > 0 || firstPlanMs !== undefined || suspects.length === 0) return move(replaces)
    const fix = `Remove that entry. If Terraform keeps those nodes, first take ${selector} off them`
    return { refusal: `"replaces" says that ${pool} replaces no pool, but ${shared}. ${fix}`, isNew: true }
  }

  if (firstPlanMs !== undefined) {
    const isRetry = [...own, ...tried].some(({ labels }) => UNFINISHED_MOVE in labels)
    const proof = isRetry ? null : proofOfAge(pool, own, nodes, firstPlanMs)
    if (proof === null) return ask(`${pool} is a new pool, and noderoll cannot see whether it replaces another`)
    if (suspects.length > 0)
      return ask(`${shared}. If Terraform keeps that, give ${pool} a label of its own, and use it in "nodes"`, false)
    if (own.length === 0 || own.some(matches(selector))) return { nothingToMove: proof }
    return {
      refusal: `no node of ${pool} has ${selector}, so its successor would not find it. Give the pool that label`,
    }
  }

  // The nodes of a pool that an earlier move has emptied can linger.
  const inUse = poolsOf(labelled.filter((node) => !beforeOf(node)?.isMove))
  if (inUse.length > 1 || suspects.includes('')) return ask(`${shared}, and Terraform may keep some of them`)
  if (suspects.length > 0) return move(suspects)
  const isRevert = tried.length > 0 && own.some((node) => tried.every((one) => createdMs(node) < createdMs(one)))
  return isRevert ? move([], false) : ask(`no old pool has a node with ${selector}`)
}

function proofOfAge(pool: string, own: NodeRecord[], nodes: readonly NodeRecord[], firstPlanMs: number): string | null {
  if (own.some((node) => createdMs(node) < firstPlanMs)) return `${pool} is older than the module`
  const isFresh = (node: NodeRecord): boolean => node.controlPlane || createdMs(node) >= firstPlanMs
  return nodes.every(isFresh) ? 'no node is older than the module' : null
}

/** An unknown time proves nothing. */
function createdMs({ createdAtMs }: NodeRecord): number {
  return createdAtMs ?? Number.NaN
}

function sayQuestion(pool: string, others: readonly string[]): string[] {
  return [
    `Other pools with nodes: ${sayNames(others.filter(Boolean).sort(), MOST_NAMED) || 'none'}. If the plan destroys some of them, name those in the module:`,
    `  replaces = { "${pool}" = ["NAME"] }`,
    'If it destroys none:',
    `  replaces = { "${pool}" = [] }`,
  ]
}
