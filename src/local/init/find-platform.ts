import type { NodeRecord } from '../../core/model/node.ts'
import { isWorkerNode } from '../../core/pools/guess-pools.ts'
import {
  BUILT_IN_DRIVERS,
  BUILT_IN_NAMES,
  type BuiltInName,
  isBuiltIn,
  type Variables,
} from '../../core/program/built-in-drivers.ts'
import { loginTargets } from '../../core/program/login-targets.ts'
import type { Deadline } from '../../ports/deadline.ts'
import type { Recognized } from '../../providers/provider.ts'
import { MACHINES } from '../../providers/table.ts'
import { builtInSection } from './chosen-driver.ts'

const NO_CLOUD = `the nodes name no known cloud, so the spec uses the provider ssh. For Azure VMs without a cloud controller, see docs/azure.md. To resize other VMs, add --force --program with ${BUILT_IN_NAMES}, or the path of your own driver`

export interface Platform {
  /** Null if the spec must use SSH. */
  readonly cloud: Recognized | null
  readonly whySsh?: string
}

/** Finds the provider or the built-in driver that the providerIDs name. Those of the worker nodes count first. */
export async function findPlatform(nodes: readonly NodeRecord[], env: Variables, signal: Deadline): Promise<Platform> {
  const workers = nodes.filter(isWorkerNode)
  const drivers = Object.keys(BUILT_IN_DRIVERS).filter(isBuiltIn)
  const [driver] = [...workers, ...nodes].flatMap((node) => drivers.filter((name) => runsOn(name, node)))
  for (const { recognize } of Object.values(MACHINES)) {
    const cloud = await recognize?.(workers.length > 0 ? workers : nodes, signal)
    if (cloud) return { cloud }
  }
  return driver === undefined ? { cloud: null, whySsh: NO_CLOUD } : throughDriver(driver, env)
}

function runsOn(name: BuiltInName, { providerId }: NodeRecord): boolean {
  const { providerIdPrefix } = BUILT_IN_DRIVERS[name]
  return providerIdPrefix !== undefined && providerId?.startsWith(providerIdPrefix) === true
}

function throughDriver(name: BuiltInName, env: Variables): Platform {
  const { platform, missingLogin, defaultTarget, exampleTarget } = BUILT_IN_DRIVERS[name]
  const options = defaultTarget ? '' : ` --program ${name} --target URL`
  const overSsh = (lack: string): Platform => ({
    cloud: null,
    whySsh: `the nodes run on ${platform}, but ${lack}. So the spec uses the provider ssh, which cannot resize. To resize, fix this, and repeat init with --force${options}`,
  })
  const missing = missingLogin?.(env) ?? []
  if (missing.length > 0) return overSsh(`the environment lacks ${missing.join(', ')} (docs/${name}.md)`)
  if (!defaultTarget) return overSsh(`init lacks its URL, such as ${exampleTarget}`)
  const allowed = loginTargets(name, [], env)
  return 'refusal' in allowed ? overSsh(allowed.refusal) : { cloud: builtInSection(name, allowed.targets) }
}
