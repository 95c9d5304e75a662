import type { PodSpec } from '../kinds/pod-spec.ts'
import { thousandths, wholeUnits } from '../objects/quantity.ts'

type Amounts = Readonly<Record<string, string | undefined>>

const known = new WeakMap<PodSpec, ReadonlyMap<string, number>>()

/** The scheduler counts thousandths of a CPU, and whole units of each other resource. */
export function amountOf(name: string, amounts: Amounts = {}): number {
  return name === 'cpu' ? thousandths(amounts[name]) : wholeUnits(amounts[name])
}

/** As `PodRequests` in k8s.io/component-helpers/resource, after the defaults of pkg/apis/core/v1/defaults.go. */
export function requestsOf(spec: PodSpec): ReadonlyMap<string, number> {
  const found = known.get(spec) ?? addUp(spec)
  known.set(spec, found)
  return found
}

function addUp({ containers, initContainers = [], resources, overhead }: PodSpec): Map<string, number> {
  const askedBy = (one: Pick<PodSpec, 'resources'>): Amounts => ({
    ...one.resources?.limits,
    ...one.resources?.requests,
  })
  const ofContainers = new Set([...containers, ...initContainers].flatMap((one) => Object.keys(askedBy(one))))
  const limits = Object.entries(resources?.limits ?? {}).filter(
    ([name]) => !ofContainers.has(name) || name.startsWith('hugepages-'),
  )
  const ofPod = { ...Object.fromEntries(limits), ...resources?.requests }
  const sumOf = (name: string): number => {
    let [sidecars, peak] = [0, 0]
    for (const one of initContainers) {
      const amount = amountOf(name, askedBy(one))
      peak = Math.max(peak, sidecars + amount)
      if (one.restartPolicy === 'Always') sidecars += amount
    }
    return Math.max(
      peak,
      containers.reduce((sum, one) => sum + amountOf(name, askedBy(one)), sidecars),
    )
  }
  const names = new Set([...ofContainers, ...Object.keys({ ...ofPod, ...overhead })])
  return new Map(
    [...names].map((name) => [name, (name in ofPod ? amountOf(name, ofPod) : sumOf(name)) + amountOf(name, overhead)]),
  )
}
