import type { Remedy, RemedyKind } from '../../../src/client/index.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { patchNode } from '../rollout/batch-nodes.ts'
import type { RolloutBed, RolloutEnd } from '../rollout/rollout-bed.ts'
import { sayEnd } from './ends.ts'

export function remediesOf(end: RolloutEnd): readonly Remedy[] {
  return (end.kind === 'failed' && end.remedies) || []
}

/** Returns the first remedy of this kind that a program can follow. */
export function remedyOf(end: RolloutEnd, kind: RemedyKind): Remedy {
  const found = remediesOf(end).find((one) => one.kind === kind && (one.command ?? one.spec))
  if (found === undefined) throw new Error(`there is no remedy of the kind ${kind}: ${sayEnd(end)}`)
  return found
}

/** Does what a remedy says, and nothing else. Returns the spec of the next rollout. */
export async function follow<Spec extends Partial<RolloutRequest>>(
  bed: RolloutBed,
  { command = [], spec: fields = {} }: Remedy,
  spec: Spec,
): Promise<Spec> {
  const [program, verb, ...words] = command
  if (program === 'noderoll' && verb === 'undo') return { ...spec, undo: true }
  if (program === 'noderoll') await noderoll(bed, verb, words, spec)
  else if (program !== undefined) await kubectl(bed, verb, words)
  return merged(spec, fields) as Spec
}

async function noderoll(bed: RolloutBed, verb: string | undefined, words: string[], spec: Partial<RolloutRequest>) {
  const { cluster, kubernetes, machines, etcd } = { ...bed.target(), ...spec }
  const target = { cluster, kubernetes, machines, etcd }
  if (verb === 'uncordon') {
    const drainNodes = { names: words.slice(0, -2) }
    const request = { ...target, drainNodes, rebootWait: 0, verify: { testPod: false, settle: 0 } }
    return void (await (await bed.startType('uncordonNodes', request)).result())
  }
  if (verb !== 'accept' && verb !== 'release') throw new Error(`the tests cannot run noderoll ${verb}`)
  const started =
    verb === 'accept'
      ? bed.startType('acceptFailure', { spec: target, id: words[1], by: 'ops', reason: 'as advised' })
      : bed.startType('releaseCluster', target)
  await (await started).result()
}

async function kubectl(bed: RolloutBed, verb: string | undefined, words: string[]) {
  if (verb === 'patch' && words[0]?.startsWith('pdb/')) {
    const after = (flag: string): string => words[words.indexOf(flag) + 1] ?? ''
    const path = `/apis/policy/v1/namespaces/${after('-n')}/poddisruptionbudgets/${words[0].slice('pdb/'.length)}`
    await bed.kube.api.ok('PATCH', path, JSON.parse(after('-p')))
    return
  }
  const isOfNodes = verb === 'uncordon' || (words[0] === 'node' && (verb === 'annotate' || verb === 'delete'))
  if (!isOfNodes) throw new Error(`the tests cannot run kubectl ${verb} ${words.join(' ')}`)
  const annotations = Object.fromEntries(words.filter((word) => word.includes('=')).map((word) => word.split('=')))
  for (const name of words.filter((word) => word !== 'node' && !/=|^--/.test(word))) {
    if (verb === 'delete') await bed.kube.api.ok('DELETE', `/api/v1/nodes/${name}`)
    else
      await patchNode(
        bed,
        name,
        verb === 'uncordon' ? { spec: { unschedulable: false } } : { metadata: { annotations } },
      )
  }
}

function merged(old: unknown, added: unknown): unknown {
  if (Array.isArray(added)) return [old ?? [], added].flat()
  if (typeof added !== 'object' || added === null) return added
  const fields = { ...(old as Record<string, unknown>) }
  for (const [name, value] of Object.entries(added)) fields[name] = merged(fields[name], value)
  return fields
}
