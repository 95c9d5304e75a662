import { OF_RUNS, type PodRecord } from '../../../core/model/pods.ts'

interface Container {
  readonly name?: unknown
  readonly readinessProbe?: unknown
  readonly livenessProbe?: unknown
}

interface PodSpec {
  readonly restartPolicy?: string | null | undefined
  readonly readinessGates?: readonly unknown[] | null | undefined
  readonly containers?: readonly Container[] | null | undefined
}

/** A service mesh adds these containers to jobs too, and can put them first. */
const MESH_PROXIES: readonly unknown[] = ['istio-proxy', 'linkerd-proxy']

/**
 * `restartPolicy` is not enough to know a job: KubeVirt and other operators turn restarts off, and replace their pods
 * themselves. Such a pod declares when it is Ready, or alive.
 */
export function runOf(spec: PodSpec, ownerKind: string | undefined): Pick<PodRecord, 'runsToEnd' | 'isServer'> {
  if ((spec.restartPolicy ?? 'Always') === 'Always') return {}
  if (ownerKind === undefined || ownerKind === 'Node' || ownerKind.endsWith('Job')) return { runsToEnd: true }
  if (declaresReadiness(spec)) return {}
  // The listener of GitHub's runners declares nothing.
  const isServer = !OF_RUNS.test(ownerKind) && (mainOf(spec)?.livenessProbe || ownerKind.endsWith('Listener'))
  return isServer ? { runsToEnd: true, isServer: true } : { runsToEnd: true }
}

export function declaresReadiness(spec: PodSpec): boolean {
  return Boolean(spec.readinessGates?.length || mainOf(spec)?.readinessProbe)
}

/** The probe of a later container, such as an exporter of metrics, says nothing about the application. */
function mainOf({ containers }: PodSpec): Container | undefined {
  return containers?.find(({ name }) => !MESH_PROXIES.includes(name))
}
