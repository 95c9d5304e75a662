import type { PodObject } from '../../../simulation/kubelets/pod-object.ts'
import { BLOCKED_OVERLAY, endedStatus, isTestPod, reportOf } from '../../../simulation/kubelets/test-pod.ts'
import { PODS, type Pod } from '../../../simulation/kubernetes/kinds/pod.ts'
import { asWorld, seconds, sleep } from '../virtual/clock.ts'
import { admitPod } from './admission.ts'
import { timestamp } from './kubelets.ts'
import type { Machine } from './machine.ts'
import type { World } from './world.ts'

const START_MS = 1_500
/** The script tries twice, for two seconds each. */
const FAILURE_MS = 4_000
const RETRY_MS = 12_000
const HANGING_PULL_SECONDS = 150

/** Runs noderoll's test pods on the network of the story. */
export function runTestPods(world: World): void {
  const { network } = world.story
  const labels = world.story.apps.find(({ name }) => name === 'dns')?.labels ?? { 'k8s-app': 'kube-dns' }
  const metadata = { name: 'dns', labels }
  const spec = { clusterIP: network?.isIpv6 ? 'fd01::a' : '10.96.0.10' }
  if (network) void world.api.call('POST', '/api/v1/namespaces/kube-system/services', { metadata, spec })
  world.registry.validators.push((resource, object) => resource === PODS && admitPod(world, object))
  world.store.subscribe(({ resource, before, object }) => {
    if (resource === PODS && before === null && isTestPod(object)) void asWorld(() => run(world, object as Pod))
  })
}

async function run(world: World, pod: Pod): Promise<void> {
  const { store, story } = world
  const [machine, createdAt] = [world.machine(pod.spec.nodeName), seconds()]
  const exists = () => store.find(PODS, 'default', pod.metadata.name)?.metadata.uid === pod.metadata.uid
  const report = (status: object) => exists() && machine.isUp && store.put(PODS, { ...pod, status })
  await sleep(START_MS)
  const isFull = story.network?.hasFullNodes && world.kubelets.on(machine).length > 0
  if (isFull) return void report({ phase: 'Failed', reason: 'OutOfpods' })
  for (;;) {
    if (!exists()) return
    const age = seconds() - createdAt
    if (age > (pod.spec.activeDeadlineSeconds ?? Infinity))
      return void report({ phase: 'Failed', reason: 'DeadlineExceeded' })
    const reason = whyWaiting(world, machine, pod, age)
    if (reason === null) break
    report({ phase: 'Pending', containerStatuses: [{ name: 'test', state: { waiting: { reason } } }] })
    await sleep(RETRY_MS)
  }
  const wire = structuredClone(pod) as unknown as PodObject
  if (story.network?.hasMesh) Object.assign(wire.spec, { containers: [...wire.spec.containers, { name: 'proxy' }] })
  const message = reportOf(wire, (check, target) => reaches(world, machine, check, target))
  if (message.includes('failed')) await sleep(FAILURE_MS)
  world.trace(`    test pod on ${machine.name}: ${message.trim().replaceAll('\n', ', ')}`)
  report(endedStatus(wire, message, timestamp()))
}

function whyWaiting({ faults, story }: World, machine: Machine, pod: Pod, age: number): string | null {
  if (!machine.isUp || faults.showsOn(machine, 'stuck')) return 'ContainerCreating'
  const { image } = story.network ?? {}
  if (image === 'hangs') return age < HANGING_PULL_SECONDS ? 'ContainerCreating' : 'ErrImagePull'
  const mustPull = machine.isChanged || JSON.stringify(pod.spec).includes('"Always"')
  const isLost = image === 'refused' || (image === 'only on old disks' && mustPull)
  return isLost || faults.showsOn(machine, 'no pulls') ? 'ErrImagePull' : null
}

function reaches(world: World, from: Machine, check: string, target: string): boolean {
  const { faults, story, apps, stops } = world
  const { denies = [], failsAfterFirstStop = [], bootSeconds = 0, resolver } = story.network ?? {}
  const isBooting = ({ bootedAt }: Machine): boolean => seconds() < bootedAt + bootSeconds
  if (denies.includes(check) || isBooting(from) || (stops.length > 0 && failsAfterFirstStop.includes(check)))
    return false
  if (check === 'resolver' || check === 'registry')
    return !faults.showsOn(from, 'no resolver') && (resolver === undefined || world.app(resolver).ready > 0)
  if (!BLOCKED_OVERLAY.includes(check)) return true
  const drops = (one: Machine): boolean =>
    faults.showsOn(one, 'no network') || (check === 'mtu' && faults.showsOn(one, 'small packets'))
  const isRoutable = (to: Machine): boolean =>
    to === from || !(drops(from) || drops(to) || faults.showsOn(to, 'cut off'))
  return (apps.get('dns')?.pods ?? []).some(
    ({ isServing, machine }) => isServing && isRoutable(machine) && (check === 'dns' || machine.podAddress === target),
  )
}
