import { expect, it } from 'vitest'
import type { Baseline } from '../../../../src/core/model/baseline.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import { afterLook, emptyBaseline } from '../../../../src/core/workloads/baseline.ts'
import { pastsIn } from '../../../../src/core/workloads/past.ts'
import { memoryOf, needsJudgement } from '../../../../src/core/workloads/scope.ts'
import { AGENT, AROUND, DB, judged, PENDING, type Pod, WEB } from './situations.ts'

/** One letter for each pod. A look that ends with `!` has a node in progress. */
const PODS: Record<string, Pod> = {
  R: {},
  r: { ageSeconds: 100, readySeconds: 90 },
  F: { ready: false, hasFailed: true, unreadySeconds: 8_000 },
  f: { ready: false, hasFailed: true, ageSeconds: 400 },
  p: PENDING,
}

/** The first look is the baseline. Pods with small letters are new, and run on changed nodes. */
function verdictsOf(id: string, story: string): string[] {
  const [first = '', ...looks] = story.split(' ')
  const ready = first.replaceAll('F', '').length
  let baseline: Baseline = {
    ...emptyBaseline(new Date(0).toISOString(), first.length),
    broken: { [keyOf(id)]: [ready, first.length] },
    running: { [keyOf(id)]: ready },
  }
  return looks.map((look) => {
    const nodes = [...look.replace('!', '')].map((letter, at) => `${letter}-${at}`)
    const around = {
      ...AROUND,
      existing: new Set(nodes),
      living: new Set(nodes),
      changed: new Map(nodes.filter((node) => /^[a-z]/.test(node)).map((node) => [node, 0])),
      unchanged: new Set(nodes.filter((node) => /^[A-Z]/.test(node))),
      inProgress: new Set(look.endsWith('!') ? ['busy'] : []),
    }
    const pods = nodes.map((nodeName) => ({ nodeName, ...PODS[nodeName.charAt(0)] }))
    const past = pastsIn(memoryOf(baseline, [], [], {}))(id)
    const found = judged(pods, { id, wanted: pods.length, past, around })
    baseline = afterLook(baseline, [found], new Map())
    return needsJudgement(found.pods, past, around, 'failures') ? found.verdict : 'whole'
  })
}

it.each([
  ['a DaemonSet fails on the node that replaces a good one', AGENT, 'FRRR FRR! FRRf', 'harmed'],
  ['it fails on the nodes that replace three good ones at once', AGENT, 'FRRRRR FRR! FRRrrf', 'harmed'],
  ['it fails on a spare, and the good node is deleted', AGENT, 'FRRR FRRRf! FRRf', 'harmed'],
  ['it fails on the node that replaces the broken one', AGENT, 'FRRR RRR! RRRf', 'whole'],
  ['both kinds of nodes are replaced without a spare', AGENT, 'FFRR FRR! FRRf FRf! FRfr', 'whole'],
  ['both kinds are replaced with a spare, and a drain is slow', AGENT, 'FFRR FFRRR! FFRR! FFRRf! FRRf', 'whole'],
  ['an autoscaler has removed a good node before a broken one gets its spare', AGENT, 'FRRR FRR FRRf!', 'whole'],
  ['an autoscaler has removed the broken node', AGENT, 'FRRR RRR RRf', 'harmed'],
  ['a Deployment scales down and up, and its new pods fail', WEB, 'FRRRRRRR r rfffffff', 'harmed'],
  ['a StatefulSet does that, and keeps its broken pod', DB, 'FRRRRR FR FRrrff', 'harmed'],
  ['it scales down and up, and finds no room', DB, 'FRRRRR FR FRpppp', 'tolerated'],
  ['it scales down and up, and is as broken as before', DB, 'FRRRRR FR FRrrrr', 'whole'],
  ['a Deployment grows, and its new pods fail', WEB, 'FRRR FRRRff', 'harmed'],
  ['its new pods run for a while, and then fail', WEB, 'FRRR FRRRrr FRRRff', 'harmed'],
  ['it grows, finds no room, and shrinks again', WEB, 'FRRR FRRRpppp FRRR', 'whole'],
  ['it has never had a working pod, and grows', WEB, 'FF FFff', 'whole'],
  ['a StatefulSet grows, and a new pod fails', DB, 'FRRR FRRRf', 'harmed'],
  ['a Deployment has shed its broken pod', WEB, 'FRRRRRRR RRRR RRRf', 'harmed'],
])('old damage does not change with the size of a workload: %s', (_, id, story, last) => {
  const verdicts = verdictsOf(id, story)

  expect(verdicts).toEqual([...Array(verdicts.length - 1).fill('whole'), last])
})
