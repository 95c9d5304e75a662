import { type Application, type Availability, nameOf, wentDown } from '../applications.ts'

/** Single replicas must go down in this cluster. So the demo demands only that each application comes back. */
export function areAllBack({ applications }: Availability): boolean {
  return applications.every(isBack)
}

export function sayOutages({ applications, hasGaps }: Availability): string {
  const running = applications.filter(({ readyBefore }) => readyBefore > 0)
  const back = running.filter(isBack)
  const named = (what: string, some: readonly Application[]): string[] =>
    some.length === 0 ? [] : [`  ${what} (${some.length}): ${some.map(nameOf).sort().join(', ')}`]
  const up = hasGaps ? 'not seen down, but the watch was interrupted' : 'always had a ready pod'
  const missing = running.filter((one) => !isBack(one))
  const broken = applications.filter((one) => !running.includes(one))
  return [
    `A watch counted the ready pods of ${applications.length} applications (all workloads but DaemonSets and Jobs):`,
    ...named('NOT BACK with all pods', missing),
    `  ${up} (${back.filter((one) => !wentDown(one)).length})`,
    ...named('went down, and came back', back.filter(wentDown)),
    ...named('down before the rollout', broken),
  ].join('\n')
}

function isBack({ readyNow, readyBefore }: Application): boolean {
  return readyNow >= readyBefore
}
