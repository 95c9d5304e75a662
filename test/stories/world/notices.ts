// Azure's scheduled events, and the agent that reports them on the Node.
// Source: https://learn.microsoft.com/azure/virtual-machines/linux/scheduled-events

import { NODES } from '../../../simulation/kubernetes/kinds/node.ts'
import { sleep } from '../virtual/clock.ts'
import type { Machine } from './machine.ts'
import type { World } from './world.ts'

/** The time from the notice until its event, unless the agent approves it earlier. */
const NOTICE_SECONDS = 900
const POLL_MS = 5_000
const DELETE_MS = 20_000

export interface Announced {
  readonly id: string
  readonly type: 'Reboot' | 'Terminate'
  readonly phase: 'due' | 'started'
  readonly notBefore: string | null
  readonly isShared: false
}

/** Returns the notice at once. Its event follows. */
export function announce(world: World, machine: Machine, type: Announced['type']): Announced {
  const notBefore = new Date(Date.now() + NOTICE_SECONDS * 1000).toISOString()
  const notice = { id: `${type}-${machine.name}`, type, phase: 'due', notBefore, isShared: false } as const
  report(machine, notice)
  void happen(world, machine, notice)
  return notice
}

async function happen(world: World, machine: Machine, notice: Announced): Promise<void> {
  const isApproved = (): boolean => {
    const mark = world.store.find(NODES, '', machine.name)?.metadata.annotations?.['noderoll.io/notice']
    const { notices = [] }: { notices?: { id: string; approvedUntil?: string }[] } = JSON.parse(mark ?? '{}')
    return notices.some(({ id, approvedUntil = '' }) => id === notice.id && Date.now() < Date.parse(approvedUntil))
  }
  while (!isApproved() && Date.now() < Date.parse(notice.notBefore ?? '')) await sleep(POLL_MS)
  world.trace(`* the ${notice.type} of ${machine.name} begins`)
  report(machine, { ...notice, phase: 'started', notBefore: null })
  await machine.stop()
  if (notice.type === 'Terminate') return sleep(DELETE_MS).then(() => machine.delete())
  await machine.start()
  while (!machine.isUp) await sleep(POLL_MS)
  report(machine, undefined)
}

function report(machine: Machine, notice: Announced | undefined): void {
  const [status, reason] = notice ? ['True', notice.type] : ['False', 'NoEvent']
  machine.reportCondition({ type: 'NoderollNotice', status, reason, message: JSON.stringify([notice]) })
}
