import type { Period, ReportedHold, ReportedNode, RolloutReport } from '../../src/core/report/report.ts'

const HOUR = 3_600
const OFFERING = { what: 'offering', from: ['small'], to: 'large' }
const USUAL_SECONDS = { preflight: 4, cordon: 1, drain: 150, stop: 50, resize: 25, start: 70, verify: 80, uncordon: 1 }

function period(fromSeconds: number, toSeconds: number): Period {
  const iso = (seconds: number): string => new Date(Date.UTC(2027, 2, 3, 22) + seconds * 1000).toISOString()
  return { start: iso(fromSeconds), end: iso(toSeconds) }
}

/** A made-up rollout of 300 nodes: a canary, an approval, then windows of two hours at night. Its last node fails. */
export function longReport(): RolloutReport {
  const nodes: ReportedNode[] = []
  const why = 'could not verify worker-300: pod kube-system/cilium-x7k2p is not Ready'
  const roll = (from: number): number => {
    const number = nodes.length + 1
    const isLast = number === 300
    let at = from
    const steps = Object.entries(USUAL_SECONDS).map(([step, usual]) => {
      const start = at
      const isSlow = step === 'drain' && number % 67 === 12
      at += isSlow ? 800 : usual * (1 + Math.sin(number * number * usual) / 3)
      const one = { step, attempts: 1, ...period(start, at) }
      if (isLast && step === 'verify') return { ...one, outcome: 'failed' as const, note: why }
      return { ...one, outcome: 'done' as const, note: isSlow ? 'waited: budget shop/api allows no eviction' : null }
    })
    if (isLast) steps.pop()
    const outcome = isLast ? 'failed' : 'done'
    nodes.push({
      name: `worker-${number}`,
      pool: 'worker',
      changes: ['offering small → large'],
      outcome,
      steps,
      ...period(from, at),
    })
    return at
  }
  const canaryEnd = roll(5)
  let end = 11 * HOUR
  const holds: ReportedHold[] = [
    { kind: 'soak', reason: 'stage 1 soaks', ...period(canaryEnd, canaryEnd + HOUR) },
    { kind: 'approval', reason: 'stage 2 needs an approval', ...period(canaryEnd + HOUR, end) },
  ]
  for (const day of [1, 5, 6, 7, 8]) {
    const opens = day * 24 * HOUR
    holds.push({ kind: 'window', reason: 'the next window opens at 22:00', ...period(end, opens) })
    const slots = [opens, opens, opens, opens]
    while (nodes.length < 300 && Math.min(...slots) < opens + 1.8 * HOUR)
      slots.push(roll(slots.sort((a, b) => a - b).shift() ?? opens))
    end = Math.max(...slots)
  }
  return {
    cluster: 'prod-eu',
    workflowId: 'cluster-rollout/prod-eu',
    runIds: ['0195f3c2-7d1e-7b6a-9c40-5e2f8a1d3b77'],
    change: {
      ...{ nodes: 300, of: 303, pools: [], irreversible: [] },
      actions: [{ kind: 'resize', nodes: 300, drained: 300, values: [OFFERING] }],
    },
    isComplete: true,
    outcome: 'failed',
    error: `Rollout of prod-eu stopped after 299 nodes: ${why}; the node stays cordoned`,
    warnings: [],
    nodes,
    otherNodes: [{ group: 'current', names: ['control-1', 'control-2', 'control-3'] }],
    steps: [{ step: 'check spec', outcome: 'done', attempts: 1, note: null, ...period(0, 5) }],
    holds,
    commands: [{ at: period(0, 11 * HOUR).end, command: 'approve', by: 'ops' }],
    ...period(0, end),
  }
}
