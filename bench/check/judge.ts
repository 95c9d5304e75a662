import { checkCluster } from '../../src/client/check-cluster.ts'
import type { CheckFinding } from '../../src/core/check/report.ts'
import { type ControlPlane, startControlPlane } from '../../test/support/kubernetes/control-plane.ts'
import { drainInTurn, type Happened } from './drain-in-turn.ts'
import type { RandomCluster } from './random-cluster.ts'
import { SteppedCluster } from './stepped-cluster.ts'

/** Each list has names of apps or nodes. */
export interface Score {
  /** Forecast as certain, and has happened. */
  readonly right: readonly string[]
  /** Forecast as certain, and has not happened. */
  readonly wrong: readonly string[]
  /** Has happened without any finding. */
  readonly missed: readonly string[]
  readonly maybeHappened: readonly string[]
  readonly maybeSpared: readonly string[]
}

export type Scores = Readonly<Record<keyof Happened, Score>>

const CONTROLLERS = [
  ...['deployment', 'replicaset', 'statefulset', 'daemonset', 'disruption', 'serviceaccount'],
  ...['persistentvolume-binder', 'persistentvolumeclaim-protection-controller', 'resourceclaim-controller'],
]

/** `SteppedCluster` sets the state of the nodes itself, and deletes volumes at once. */
export function startJudge(): Promise<ControlPlane> {
  return startControlPlane({
    controllerManager: { args: [`--controllers=${CONTROLLERS}`, '--pvclaimbinder-sync-period=1s'] },
    checksAccounts: true,
    apiServerArgs: ['--disable-admission-plugins=StorageObjectInUseProtection'],
  })
}

/** Checks a cluster, and then drains it. */
export async function judgeCluster(kube: ControlPlane, wanted: RandomCluster): Promise<Scores> {
  const cluster = new SteppedCluster(kube.api)
  await cluster.create(wanted)
  const { findings } = await checkCluster({ kubeconfig: await kube.kubeconfigFile(), dryRun: 'server' })
  const happened = await drainInTurn(kube, cluster, wanted.nodes)
  const ofKind = (kind: CheckFinding['kind']): CheckFinding[] =>
    findings.filter((one) => one.kind === kind && one.plain !== 'no')
  const nameOf = ({ subject }: CheckFinding): string[] => [/seed\d+-app\d+|w-\d+/.exec(subject)?.[0] ?? subject]
  return {
    blockers: scoreOf(ofKind('block'), nameOf, happened.blockers),
    blockedDrains: scoreOf(ofKind('block'), ({ nodes }) => nodes, happened.blockedDrains),
    outages: scoreOf(ofKind('outage'), nameOf, happened.outages),
    lostData: scoreOf(ofKind('data'), nameOf, happened.lostData),
    lostPods: scoreOf(
      findings.filter(({ code }) => code === 'podNotRecreated'),
      nameOf,
      happened.lostPods,
    ),
  }
}

function scoreOf(
  findings: readonly CheckFinding[],
  namesOf: (finding: CheckFinding) => readonly string[],
  happened: ReadonlySet<string>,
): Score {
  const named = new Set(findings.flatMap(namesOf))
  const certain = new Set(findings.filter(({ plain }) => plain === 'yes').flatMap(namesOf))
  const possible = [...named].filter((name) => !certain.has(name))
  return {
    right: [...certain].filter((name) => happened.has(name)),
    wrong: [...certain].filter((name) => !happened.has(name)),
    missed: [...happened].filter((name) => !named.has(name)),
    maybeHappened: possible.filter((name) => happened.has(name)),
    maybeSpared: possible.filter((name) => !happened.has(name)),
  }
}
