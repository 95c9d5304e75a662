import type { WorkflowHandle } from '@temporalio/client'
import { onTestFinished } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import type { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

export const RESIZE = { pools: { worker: { offering: 'large' } }, batchTimeout: '20m', machineTimeout: '2m' } as const

export async function outOfService(bed: RolloutBed): Promise<string[]> {
  return (await bed.nodes()).flatMap((node) => {
    const { name } = node.metadata
    if (bed.cluster.cloud.machine(name).power !== 'running') return `${name} off`
    return isCordoned(node) ? `${name} cordoned` : []
  })
}

export function stops(bed: RolloutBed): string[] {
  return bed.acts().filter((act) => act.startsWith('stop'))
}

export async function commandsFor(bed: RolloutBed, address = bed.address): Promise<CommandBed> {
  const commands = await CommandBed.open({ TEMPORAL_ADDRESS: address, TEMPORAL_NAMESPACE: bed.namespace })
  onTestFinished(() => commands.close())
  return commands
}

/** Starts a rollout, and holds it with its n-th machine off. `goOn` makes the held attempt fail. */
export async function rollUntilOff(
  bed: RolloutBed,
  nth: number,
  changes: Partial<RolloutRequest> = RESIZE,
): Promise<{ readonly handle: WorkflowHandle; goOn(): void }> {
  let seen = 0
  let goOn = (): void => undefined
  const held = new Promise<void>((resolve) => {
    goOn = resolve
  })
  bed.beforeStep = async (name) => {
    if (name !== (changes.reboot ? 'startMachine' : 'resizeMachine') || ++seen !== nth) return
    await held
    throw new Error('this attempt is lost')
  }
  onTestFinished(goOn)
  const handle = await bed.start(bed.spec(changes))
  await waitUntil(() => seen >= nth, { for: 'a stopped machine', timeoutMs: 60_000 })
  return { handle, goOn }
}
