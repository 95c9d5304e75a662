import { execFile } from 'node:child_process'
import type { RealControlPlane } from '../../support/run/parts.ts'

export type Said = 'evict' | 'skip' | 'refuse'

/** The flags of `kubectl drain` that affect which pods it evicts or refuses to evict. */
export interface DrainFlags {
  readonly force?: boolean
  readonly ignoreDaemonSets?: boolean
  readonly deleteEmptyDir?: boolean
  readonly skipWaitSeconds?: number
}

/** A label with a unique value for each pod. `KubectlDrain` uses it to exclude pods from a drain. */
export const CASE_LABEL = 'noderoll.test/case'

export interface OraclePod {
  /** Namespace and name, such as `default/web`. */
  readonly full: string
  readonly node: string
  /** The value of the pod's label `CASE_LABEL`. */
  readonly id: string
}

/**
 * kubectl sends at most five requests a second after the first ten. Parallel calls with two nodes each avoid this
 * limit.
 */
const NODES_PER_CALL = 2

const POD = '[a-z0-9.-]+/[a-z0-9.-]+'

/** Runs the real `kubectl drain --dry-run`. */
export class KubectlDrain {
  readonly #program: string
  readonly #environment: NodeJS.ProcessEnv

  private constructor(program: string, environment: NodeJS.ProcessEnv) {
    this.#program = program
    this.#environment = environment
  }

  static async of(controlPlane: RealControlPlane): Promise<KubectlDrain> {
    // Set HOME to a folder of this control plane, because kubectl caches API data in HOME.
    const environment = { KUBECONFIG: await controlPlane.kubeconfigFile(), HOME: controlPlane.access.folder }
    return new KubectlDrain(controlPlane.kubectl, environment)
  }

  /**
   * Returns what kubectl would do with each pod of the nodes, by `namespace/name`. If kubectl refuses to evict a pod,
   * kubectl does not report which pods of the node it would evict. So a second call excludes the refused pods.
   */
  async verdicts(nodes: readonly string[], pods: readonly OraclePod[], flags: DrainFlags): Promise<Map<string, Said>> {
    const groups = Array.from({ length: Math.ceil(nodes.length / NODES_PER_CALL) }, (_, index) =>
      nodes.slice(index * NODES_PER_CALL, (index + 1) * NODES_PER_CALL),
    )
    const all = await Promise.all(groups.map((group) => this.#verdictsOf(group, pods, argsOf(flags))))
    return new Map(all.flatMap((one) => [...one]))
  }

  async #verdictsOf(nodes: readonly string[], all: readonly OraclePod[], flags: readonly string[]) {
    const pods = all.filter(({ node }) => nodes.includes(node))
    const first = await this.#run(nodes, flags)
    const { refused } = first
    const ids = pods.filter(({ full }) => refused.has(full)).map(({ id }) => id)
    const others = `--pod-selector=${CASE_LABEL} notin (${ids.join(',')})`
    const second = refused.size === 0 ? first : await this.#run(nodes, [...flags, others])
    if (second.refused.size > 0) {
      throw new Error(`still refused by kubectl: ${[...second.refused].join(', ')}`)
    }
    const verdictOf = (full: string): Said => {
      if (refused.has(full)) return 'refuse'
      return second.evicted.has(full) ? 'evict' : 'skip'
    }
    return pods.map(({ full }): [string, Said] => [full, verdictOf(full)])
  }

  async #run(nodes: readonly string[], flags: readonly string[]) {
    const args = ['drain', ...nodes, '--dry-run=client', ...flags]
    const { stdout, stderr, code } = await run(this.#program, args, this.#environment)
    const evicted = podsIn(stdout, new RegExp(`^evicting pod (${POD}) \\(dry run\\)$`, 'gm'))
    const refused = podsIn(stderr, new RegExp(`cannot delete .*?: ((?:${POD}(?:, )?)+)`, 'g'))
    // kubectl must either succeed or list the pods that it refuses to evict. After any other error, the output is
    // incomplete.
    if ((code === 0) !== (refused.size === 0)) throw new Error(`kubectl drain: exit ${code}, ${stderr}`)
    return { evicted, refused }
  }
}

function argsOf({ force, ignoreDaemonSets, deleteEmptyDir, skipWaitSeconds }: DrainFlags): string[] {
  return [
    ...(force ? ['--force'] : []),
    ...(ignoreDaemonSets ? ['--ignore-daemonsets'] : []),
    ...(deleteEmptyDir ? ['--delete-emptydir-data'] : []),
    ...(skipWaitSeconds === undefined ? [] : [`--skip-wait-for-delete-timeout=${skipWaitSeconds}`]),
  ]
}

function podsIn(text: string, pattern: RegExp): Set<string> {
  return new Set([...text.matchAll(pattern)].flatMap(([, names = '']) => names.split(', ').filter(Boolean)))
}

/**
 * Runs a program and returns its exit code. Code 1 is not an error, because it means that kubectl refused to evict
 * pods.
 */
function run(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<{ stdout: string; stderr: string; code: number }> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { env, maxBuffer: 16_000_000 }, (error, stdout, stderr) => {
      if (error !== null && typeof error.code !== 'number') reject(error)
      else resolve({ stdout, stderr, code: Number(error?.code ?? 0) })
    })
  })
}
