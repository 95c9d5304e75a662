import { VirtualThread } from '../../test/stories/virtual-thread.ts'
import type { Cluster } from './cluster.ts'
import type { End } from './end.ts'
import type { Harm } from './harm-watch.ts'
import type { CarefulLoop } from './models/careful-loop.ts'
import type { Kubespray } from './models/kubespray.ts'
import type { Kured } from './models/kured.ts'
import type { Noderoll } from './noderoll.ts'

export type Tool = Noderoll | CarefulLoop | Kured | Kubespray

/** One tool brings one change to a new cluster. */
export interface Round {
  readonly cluster: Cluster
  readonly tool: Tool
  readonly change: 'good' | 'bad' | 'late'
}

export interface Outcome extends Harm {
  readonly end: End
  readonly seconds: number
  /** Each machine that the tool has stopped, in order, and how many nodes were cordoned then. */
  readonly stops: readonly { readonly name: string; readonly cordoned: number }[]
  readonly cordonedAtEnd: readonly string[]
}

const LONGEST_MS = 3_600_000

export function roundPlayer(): VirtualThread<Round, Outcome> {
  return new VirtualThread({ entry: new URL('./thread.ts', import.meta.url), longestMs: LONGEST_MS })
}
