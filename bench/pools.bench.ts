// Reboots a cluster with three sizes and one with a single size, in virtual time, with the spec that init writes.

import { VirtualThread } from '../test/stories/virtual-thread.ts'
import type { After, Year } from '../test/stories/year/step.ts'
import { figure } from './figure.ts'
import { sized } from './size.ts'

const MIXED = Object.entries(
  sized({ full: { small: 16, medium: 8, large: 6 }, tiny: { small: 2, medium: 1, large: 1 } }),
)
const sizes = MIXED.flatMap(([size, nodes]) => Array<string>(nodes).fill(size))
const apps = sizes.map((_, at) => ({ name: `app-${at + 1}`, replicas: 4 }))

const entry = new URL('../test/stories/year/thread.ts', import.meta.url)
const thread = new VirtualThread<Year, After[]>({ entry, longestMs: 1_200_000 })
for (const [name, layout] of Object.entries({ mixed: sizes, uniform: sizes.map(() => 'small') })) {
  const end = (await thread.play({ sizes: layout, apps, steps: [{ do: 'init' }, { do: 'reboot' }] })).at(-1)
  if (end?.type !== 'done' || end.stopped.length !== sizes.length)
    throw new Error(`the reboot went wrong: ${end?.said}`)
  figure('pools', `${name}_seconds`, end.seconds, 's')
}
await thread.close()
