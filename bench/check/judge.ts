import { checkCluster } from '../../src/client/check-cluster.js'
import type { CheckFinding } from '../../src/core/check/report.js'
import { type ControlPlane, startControlPlane } from '../../test/support/kubernetes/control-plane.js'
import { drainInTurn, type Happened } from './drain-in-turn.js'
import { randomCluster } from './random-cluster.js'
import { SteppedCluster } from './stepped-cluster.js'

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

const CONTROLLERS = 'deployment,replicaset,statefulset,daemonset,disruption,serviceaccount,persistentvolume-binder'

/** `SteppedCluster` sets the state of the nodes itself, and deletes volumes at once. */
export function startJudge(): Promise<ControlPlane> {
  return startControlPlane({
    controllerManager: { args: [`--controllers=${CONTROLLERS}`, '--pvclaimbinder-sync-period=1s'] },
    apiServerArgs: ['--disable-admission-plugins=StorageObjectInUseProtection'],
  })
}

/** Checks the random cluster of this seed, and then drains it. */
export async function judgeCluster(kube: ControlPlane, seed: number): Promise<Scores> {
  const [wanted, cluster] = [randomCluster(seed), new SteppedCluster(kube.api)]
  await cluster.create(wanted)
  const { findings } = await checkCluster({ kubeconfig: await kube.kubeconfigFile() })
  const happened = await drainInTurn(kube, cluster, wanted.nodes)
  const ofKind = (kind: CheckFinding['kind']): CheckFinding[] => findings.filter((one) => one.kind === kind)
  const nameOf = ({ subject }: CheckFinding): string[] => [/seed\d+-app\d+|w-\d+/.exec(subject)?.[0] ?? subject]
  return {
    blockers: scoreOf(ofKind('block'), nameOf, happened.blockers),
    blockedDrains: scoreOf(ofKind('block'), ({ nodes }) => nodes, happened.blockedDrains),
    outages: scoreOf(ofKind('outage'), nameOf, happened.outages),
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
