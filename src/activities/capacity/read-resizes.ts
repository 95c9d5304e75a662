import type { NamedSize, Resize } from '../../core/capacity/resize.ts'
import type { Size } from '../../core/model/machine.ts'
import type { Member } from '../../core/model/member.ts'
import type { Step } from '../run/define-step.ts'

/** Returns the new sizes of these nodes. Leaves out nodes that keep their size, and sizes that are unknown. */
export async function readResizes({ connections, attempt }: Step, members: readonly Member[]): Promise<Resize[]> {
  const known = new Map<string, Size | null>()
  const resizes: Resize[] = []
  for (const { pool, node, machine, need } of members) {
    if (node === null) continue
    const sizes: NamedSize[] = []
    for (const offering of need.differences.find((one) => one.kind === 'offerings')?.wants ?? []) {
      const key = JSON.stringify([machine.offering, offering])
      if (!known.has(key))
        known.set(key, (await connections.machines.sizeOf?.(machine, offering, attempt.signal)) ?? null)
      const size = known.get(key)
      if (size) sizes.push({ offering, cpu: size.cpu, memoryMiB: size.memoryMiB })
    }
    const [to, ...fallbacks] = sizes
    if (to !== undefined) resizes.push({ pool, node, from: machine, to, fallbacks })
  }
  return resizes
}
