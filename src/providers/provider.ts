import type { z } from 'zod'
import type { NamingOptions } from '../core/access/access.ts'
import type { NodeRecord } from '../core/model/node.ts'
import type { Problem } from '../core/model/problem.ts'
import type { MachinesAccess } from '../core/model/spec.ts'
import type { Cluster } from '../ports/cluster.ts'
import type { Deadline } from '../ports/deadline.ts'
import type { Machines } from '../ports/machines.ts'

/** One entry in the table of providers. `T` is `Machines`, or `ControlPlane` for the section `etcd` of a spec. */
export interface Provider<T, Options extends z.ZodType = z.ZodType> {
  readonly options: Options
  readonly naming: NamingOptions
  /** Checks the provider's own environment variables when the worker starts. `described` must not contain secrets. */
  environment?(env: Readonly<Record<string, string | undefined>>): {
    readonly described: readonly { readonly name: string; readonly value: string; readonly from: string }[]
    readonly problems: readonly Problem[]
  }
  /** For `noderoll init`. */
  readonly recognize?: Recognize
  /** Imports the code of the provider. The SDK of a cloud takes seconds to load, and a client does not need it. */
  load(rights?: Rights): Promise<Open<T>>
}

/** `own`: the worker runs inside a user's command, for this user's spec. `shared`, the default: any client can use it. */
export type Rights = 'own' | 'shared'

/** `cluster` and `machines` have values that the spec lacks, such as addresses. Only etcd providers get `machines`. */
export type Open<T> = (access: MachinesAccess, cluster: Cluster, machines?: Machines) => T

export type Providers<T> = Readonly<Record<string, Provider<T>>>

/** The section `machines` of a first spec. */
export interface Recognized extends MachinesAccess {
  /** What the user should check or add. Each is one line of comment in the spec. */
  readonly advice: readonly string[]
  /** The name of the cluster at the provider, if no other cluster there has it. */
  readonly clusterName?: string
}

/** Finds the options of a provider from worker nodes. Returns null if they do not run at this provider. */
export type Recognize = (workers: readonly NodeRecord[], signal: Deadline) => Promise<Recognized | null>
