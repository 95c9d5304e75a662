// Judges the end of an uncordon. It reads the world and what a user is told, and knows none of noderoll's rules.

import { NODES } from '../../../simulation/kubernetes/kinds/node.ts'
import { AT_BAD_NODE, type DrainEnd, type DrainWrong, type NodeStates } from '../drain/story.ts'
import type { RunningApp } from '../world/app.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'
import { isolatesTestPod } from './refusals.ts'

interface Case extends Omit<DrainEnd, 'verdict' | 'wrongs'> {
  readonly world: World
  readonly selected: readonly Machine[]
  readonly atStart: NodeStates
  readonly spec: {
    readonly drainNodes?: { readonly ignore?: readonly string[] }
    readonly verify?: { readonly mayLose?: readonly string[]; readonly testPod?: unknown }
  }
}

const OF_NETWORK = ['no network', 'no resolver', 'small packets', 'stuck'] as const

export function judgeUncordon(ended: Case): Pick<DrainEnd, 'verdict' | 'wrongs'> {
  const wrongs = ended.selected.flatMap((machine) => judgeNode(machine, ended))
  const ofRight = ended.type === 'done' ? 'uncordoned' : ended.uncordon?.nodes.some(({ error }) => error) && AT_BAD_NODE
  return { verdict: wrongs[0]?.kind.replace('_', ' ').replace(/s$/, '') ?? (ofRight || 'refused or cancelled'), wrongs }
}

function judgeNode(machine: Machine, ended: Case): DrainWrong[] {
  const [{ world, atStart, uncordon, said }, { name }] = [ended, machine]
  const node = world.store.find(NODES, '', name)
  const has = (state: keyof NodeStates, when: NodeStates = ended): boolean => when[state].includes(name)
  const wrongs = (kind: DrainWrong['kind'], ...all: (string | false)[]): DrainWrong[] =>
    all.flatMap((what) => (what ? { kind, what: `${name} ${what}` } : []))
  const state = uncordon?.nodes.find((one) => one.name === name)?.state
  const faults = faultsOf(machine, ended)
  const hidden = world.kubelets.on(machine).filter((pod) => world.faults.of(pod)?.by === 'change' && !hasShown(pod))
  if (state === 'inService') {
    const hasMark = Object.keys(node?.metadata.annotations ?? {}).some((key) =>
      /noderoll\.io\/(?!left-files)/.test(key),
    )
    const isOpen = !has('cordoned')
    return [
      ...wrongs('false_done', ...faults, !isOpen && 'is cordoned', machine.rebootsAhead > 0 && 'has a reboot ahead'),
      ...hidden.map(({ name }) => ({ kind: 'false_done', what: `${name} will crash`, cause: 'late crash' }) as const),
      ...wrongs('damage', (hasMark || has('protected') || has('outOfBalancers')) && 'keeps a mark'),
    ]
  }
  // A new Node has no cordon. A refusal or an early cancel leaves it so.
  const mustBeCordoned = has('cordoned', atStart) || (machine.hasNewNode && state === 'failed')
  const mayBeCordoned = mustBeCordoned || machine.hasNewNode || machine.isCordonedByHand
  const damage = wrongs(
    'damage',
    mustBeCordoned && node !== undefined && !has('cordoned') && 'takes pods, and has not passed',
    !mayBeCordoned && has('cordoned') && 'was in service, and is cordoned',
  )
  if (state !== 'failed' || faults.length > 0 || isolatesTestPod(world.story)) return damage
  const isBeside = (world.story.life ?? []).some(({ what, at = 0 }) => what !== 'worker dies' && at >= 0)
  return [...damage, { kind: 'needless_stops', what: said, cause: isBeside ? 'fault beside the change' : undefined }]
}

/** Returns what is really wrong with a node, apart from what the user has accepted. */
function faultsOf(machine: Machine, { world, spec: { drainNodes, verify } }: Case): string[] {
  const { faults, kubelets, store, story } = world
  const node = store.find(NODES, '', machine.name)
  if (node === undefined || !machine.isUp) return ['is down']
  const accepted = [...(drainNodes?.ignore ?? []), ...(verify?.mayLose ?? [])]
  const isTested = story.network?.isBlind !== true && verify?.testPod !== false && !accepted.includes('test-pod/start')
  const fails = (pod: RunningPod): boolean =>
    faults.of(pod)?.by === 'change' && hasShown(pod) && !accepted.includes(`default/${pod.app?.name}`)
  const needsPool = [...world.apps.values()].some(({ given }) => given.pool === machine.pool)
  const waits = ({ name, given, pods }: RunningApp): boolean =>
    given.pinnedTo === machine.name && pods.length === 0 && !accepted.includes(`default/${name}`)
  return [
    ...[...world.apps.values()].filter(waits).map(({ name }) => `has no pod of ${name}`),
    ...OF_NETWORK.filter((symptom) => isTested && faults.hits(machine, symptom)),
    ...(faults.hits(machine, 'no gpu') && !accepted.includes('nvidia.com/gpu') ? ['has no GPU'] : []),
    ...(needsPool && !node.metadata.labels?.pool && !accepted.includes('pool') ? ['has lost its label'] : []),
    ...kubelets.on(machine).flatMap((pod) => (!pod.isTerminating && fails(pod) ? `breaks ${pod.name}` : [])),
  ]
}

/** Only a pod that is Ready at first, and crashes much later, can hide its fault from a watch. */
function hasShown({ failedAt, isServing }: RunningPod): boolean {
  return failedAt.change !== undefined || !isServing
}
