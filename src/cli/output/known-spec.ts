import { printableLine } from '../../core/printable.js'
import { inShell } from '../../core/shell-word.js'

export const DEFAULT_SPEC = 'rollout.yaml'

/** Workers do not know the user's file, so the commands in their messages contain `--file SPEC`. */
const FILE = / --file SPEC|(?<=\brun:? noderoll (?:release|undo))\b(?! --file)/g

/** With only the name of the cluster, this command would need the state folder of its last rollout. */
const ACCEPT = /\bnoderoll accept \S+ \S+ --reason TEXT(?! --file)/g

/** Without `--local`, these commands would ask the workers of a configured Temporal, which may have none. */
const NEEDS_WORKER =
  /\bnoderoll (?:plan|release|status|undo) --file SPEC(?! --local)|\b(?:noderoll accept \S+ \S+ --reason TEXT|run:? noderoll (?:plan|release|status|undo)\b)(?! --)/g

/** The spec that one call of noderoll has read. The commands in its output name this file. */
export class KnownSpec {
  #option: string | undefined
  /** As the user wrote it. */
  path: string | undefined
  /** True if the call has the option `--local`. */
  isLocal = false

  use(path: string): void {
    if (path === '-') return
    this.path = path
    this.#option = path === DEFAULT_SPEC ? '' : ` --file ${inShell(printableLine(path))}`
  }

  /** Leaves the placeholder if no spec is known, because the default file can name another cluster. */
  completeCommands(text: string): string {
    return (this.isLocal ? text.replaceAll(NEEDS_WORKER, '$& --local') : text)
      .replaceAll(FILE, (written) => this.#option ?? written)
      .replaceAll(ACCEPT, (written) => written + (this.#option ?? ''))
  }
}
