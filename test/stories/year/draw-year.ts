import { diceOf } from '../dice.ts'
import type { App, Symptom } from '../story.ts'
import type { Step, Year } from './step.ts'
import { withDrains } from './with-drains.ts'

const SIZES = ['small', 'medium', 'large', 'huge'] as const
/** The store crashes on a machine of this size. */
const FAULTY = 'tiny'
const FEWEST_WORKERS = 3
const APPS: App[] = [
  { name: 'web', replicas: 3 },
  { name: 'store', kind: 'StatefulSet', replicas: 3, budget: true, quorum: true },
]
const TRIAL = { limit: 1 }
const STAGES = { pools: { worker: { stages: [{ nodes: 1, soak: '2m' }, { approval: true }] } } }

/** Jobs for the platform and for SSH take turns. Between them, people change the cluster by hand. */
export function yearOf(seed: number, number: number): Year {
  const { pick, chance } = diceOf(seed, number)
  const control = chance(0.4) && 3
  const usual = pick('small', 'medium')
  const sizes = Array.from({ length: (control ?? 0) + pick(3, 4, 5) }, () => pick(usual, usual, pick(...SIZES)))
  const bad = chance(0.2) && { app: 'store', symptom: pick<Symptom>('crash', 60, 150, 180), size: FAULTY }
  let nodes = sizes.map((_, at) => `w-${at + 1}`)
  let last = nodes.length
  let latest: string = usual
  const worker = (): string => pick(...nodes.slice(control))
  const gone = (node: string): string => {
    nodes = nodes.filter((one) => one !== node)
    return node
  }
  const fresh = (): string => {
    nodes.push(`w-${++last}`)
    return `w-${last}`
  }
  const byHand = (): Step =>
    pick<() => Step>(
      () => ({ do: 'add', node: fresh(), size: pick(usual, pick(...SIZES)) }),
      () => ({ do: 'rename', node: gone(worker()), to: fresh() }),
      () => ({ do: 'resize by hand', node: pick(...nodes), size: pick(...SIZES) }),
      () => (nodes.length - (control ?? 0) > FEWEST_WORKERS ? { do: 'remove', node: gone(worker()) } : { do: 'init' }),
    )()
  const between = (): Step[] => [...(chance(0.5) ? [byHand()] : []), ...(chance(0.4) ? [{ do: 'init' } as const] : [])]
  const resize = (from = pick(latest, latest, pick(...SIZES))): Step & { do: 'resize' } => {
    latest = pick(...SIZES)
    return { do: 'resize', from, to: latest }
  }
  const withStraggler = (): Step[] => {
    const first = resize(latest)
    const size = pick(first.from, first.from, pick(...SIZES))
    const late = pick<() => Step>(
      () => ({ do: 'add', node: fresh(), size }),
      () => ({ do: 'resize by hand', node: worker(), size }),
    )()
    return [first, late, { do: 'run' }, { do: 'undo' }]
  }
  const corrected = (): Step[] => {
    const [from, to] = [latest, bad ? FAULTY : pick(...SIZES)]
    return [{ do: 'resize', from, to, ...(!bad && { fields: TRIAL }) }, resize(to)]
  }
  const ofPlatform = (): Step[] =>
    pick<() => Step[]>(
      () => [resize()],
      () => [resize()],
      () => [resize()],
      () => [{ do: 'undo' }],
      () => [{ do: 'undo' }],
      () => [{ do: 'reboot' }],
      () => [{ do: 'grow disks', to: 200, fields: TRIAL }, { do: 'undo' }, { do: 'init' }],
      withStraggler,
      corrected,
    )()
  const ofHosts = (): Step[] => [
    pick<Step>(
      { do: 'patch' },
      { do: 'patch', fields: STAGES },
      { do: 'patch', fields: { only: ['worker'] } },
      { do: 'reboot hosts' },
    ),
  ]
  const first = pick(0, 1)
  const opening = bad ? corrected() : []
  const jobs = Array.from({ length: 7 }, (_, at) => [...((at + first) % 2 ? ofHosts() : ofPlatform()), ...between()])
  const steps: Step[] = [{ do: 'init' }, ...opening, ...jobs.flat()]
  return withDrains({ sizes, control, ...(bad && { apps: APPS, bad }), steps }, diceOf(seed, number, 1))
}
