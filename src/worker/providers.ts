import type { z } from 'zod'
import type { Setting, Variables } from '../client/setting.js'
import type { NamingOptions } from '../core/access.js'
import type { Problem } from '../core/model.js'
import type { MachinesAccess } from '../core/spec.js'
import type { Cluster } from '../ports/cluster.js'
import type { ControlPlane } from '../ports/etcd.js'
import type { Machines } from '../ports/machines.js'
import { azureVmMachines } from '../providers/azure-vm/provider.js'
import { azureVmssMachines } from '../providers/azure-vmss/provider.js'
import { cloudStackMachines } from '../providers/cloudstack/provider.js'
import { etcd, etcdApiServer, etcdMetrics } from '../providers/etcd/provider.js'
import { simulatedControlPlane, simulatedMachines } from '../providers/simulated/provider.js'
import { sshMachines } from '../providers/ssh/provider.js'

/** How to check the options of a provider and how to create its client. */
export interface Provider<T> {
  readonly options: z.ZodType
  readonly naming: NamingOptions
  /** Checks the provider's own environment variables when the worker starts. `described` must not contain secrets. */
  environment?(env: Variables): {
    readonly described: readonly (Setting<string> & { readonly name: string })[]
    readonly problems: readonly Problem[]
  }
  /** `cluster` and `machines` have values that the spec lacks, such as addresses. Only etcd providers get `machines`. */
  make(access: MachinesAccess, cluster: Cluster, machines?: Machines): T
}

export type Providers<T> = Readonly<Record<string, Provider<T>>>

/** To add a provider, create a folder in src/providers and add its entry here. */
export const MACHINES: Providers<Machines> = {
  'azure-vm': azureVmMachines,
  'azure-vmss': azureVmssMachines,
  cloudstack: cloudStackMachines,
  simulated: simulatedMachines,
  ssh: sshMachines,
}

export const CONTROL_PLANES: Providers<ControlPlane> = {
  etcd,
  'etcd-metrics': etcdMetrics,
  'etcd-api-server': etcdApiServer,
  simulated: simulatedControlPlane,
}
