import type { OpenChange } from '../change/view.ts'
import type { Remedy } from '../findings/remedy.ts'
import { union } from '../model/change.ts'
import { counted, sayNames } from '../text/lists.ts'

/** Returns the commands with which a person takes a failed task back on its hosts. The same rollout then starts again. */
export function waysBack(changes: readonly OpenChange[]): Remedy[] {
  const hosts = changes.flatMap(({ failure }) => failure?.hosts ?? [])
  const unlisted = changes.reduce((sum, { failure }) => sum + (failure?.unlistedHosts ?? 0), 0)
  const others = unlisted === 0 ? '' : ` (and in the same way on ${counted(unlisted, 'more changed host')})`
  const ways = hosts.flatMap(({ name, waysBack }) => waysBack.map((way) => ({ name, ...way })))
  return union(ways.map(({ what }) => what)).flatMap((what): Remedy[] => {
    const own = ways.filter((way) => way.what === what)
    const [command, ...further] = own.map((way) => way.command)
    const text = `go back to the old ${what} on ${sayNames(own.map(({ name }) => name))}${others}, then retry`
    return command ? [{ kind: 'repair', text, command, isWayBack: true, ...(further.length > 0 && { further }) }] : []
  })
}
