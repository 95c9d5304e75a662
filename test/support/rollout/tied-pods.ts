import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import type { KubeApi } from '../../../simulation/kube-api.ts'
import { PODS, podsOf } from './batch-pods.ts'
import { aVolume } from './local-volumes.ts'
import { place } from './placed-pods.ts'
import type { RolloutBed } from './rollout-bed.ts'
import { NEVER_READY, serving } from './workloads.ts'

export const REBOOT = {
  pools: { worker: {} },
  reboot: true,
  batchTimeout: '20m',
  workloads: { timeout: '60s' },
} as const

export function onlyOn(node: string): object {
  return { nodeSelector: { 'kubernetes.io/hostname': node } }
}

/** Runs a small controller until the test ends, or until the returned function is called. */
export function controller(act: () => Promise<unknown>): () => Promise<void> {
  let isRunning = true
  const running = (async () => {
    for (; isRunning; await sleep(200)) await act().catch(() => undefined)
  })()
  const stop = (): Promise<void> => {
    isRunning = false
    return running
  }
  onTestFinished(stop)
  return stop
}

export function placeDatabase(bed: RolloutBed, node: string, spec: object = onlyOn(node)): Promise<void> {
  return place(bed, 'db', { kind: 'StatefulSet', on: [node], startMs: 0, spec })
}

/** Places `web`. Each later pod needs a second to start, and then a Ready pod of `db`. */
export async function placeApplication(bed: RolloutBed, on: readonly string[]): Promise<void> {
  const { api } = bed.kube
  await place(bed, 'web', { on })
  const seenAtMs = new Map<unknown, number>()
  controller(async () => {
    for (const { metadata } of await podsOf(api, 'web')) {
      const sinceMs = seenAtMs.get(metadata.uid) ?? Date.now()
      seenAtMs.set(metadata.uid, sinceMs)
      if (metadata.annotations?.[NEVER_READY] !== 'true' || Date.now() - sinceMs < 1_000) continue
      if ((await serving(api, 'db')).length > 0)
        await api.call('PATCH', `${PODS}/${metadata.name}`, { metadata: { annotations: { [NEVER_READY]: 'false' } } })
    }
  })
}

interface OperatorPod {
  readonly app: string
  readonly name: string
  readonly owner: { readonly apiVersion: string; readonly kind: string; readonly name: string }
  /** If true, the pod becomes Ready only through `setReady` or `readyAfter`. */
  readonly isSlow?: boolean
  readonly spec?: object
}

/** Creates the pod of an operator, unless it exists. */
export async function addOperatorPod(
  bed: RolloutBed,
  { app, name, owner, isSlow = false, spec }: OperatorPod,
): Promise<void> {
  const ownerReferences = [{ ...owner, uid: owner.name, controller: true }]
  await bed.kube.api.call('POST', PODS, {
    metadata: {
      name,
      ownerReferences,
      labels: { app, owner: owner.name },
      annotations: { [NEVER_READY]: `${isSlow}` },
    },
    spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', image: 'app' }], ...spec },
  })
}

/** Creates a PersistentVolume with its claim. Returns the fields of a pod that uses it. */
export async function withVolume(api: KubeApi, name: string, spec: object): Promise<object> {
  const claimRef = { namespace: 'default', name }
  await api.ok('POST', '/api/v1/persistentvolumes', aVolume(name, { ...spec, claimRef }))
  await api.ok('POST', '/api/v1/namespaces/default/persistentvolumeclaims', {
    metadata: { name },
    spec: {
      volumeName: name,
      storageClassName: 'fast',
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '1Gi' } },
    },
  })
  return { volumes: [{ name, persistentVolumeClaim: { claimName: name } }] }
}
