import { printableLine } from '../../core/printable.js'
import { inShell } from '../../core/shell-word.js'

export const DEFAULT_SPEC = 'rollout.yaml'

/** Workers do not know the user's file, so the commands in their messages contain `--file SPEC`. */
const FILE = / --file SPEC|(?<=\brun:? noderoll (?:release|undo))\b(?! --file)/g

/** With only the name of the cluster, this command would need the state folder of its last rollout. */
const ACCEPT = /\bnoderoll accept \S+ \S+ --reason TEXT(?! --file)/g

/** The spec that one call of noderoll has read. The commands in its output name this file. */
export class KnownSpec {
  #option: string | undefined
  /** As the user wrote it. */
  path: string | undefined

  use(path: string): void {
    if (path === '-') return
    this.path = path
    this.#option = path === DEFAULT_SPEC ? '' : ` --file ${inShell(printableLine(path))}`
  }

  /** Leaves the placeholder if no spec is known, because the default file can name another cluster. */
  completeCommands(text: string): string {
    return text
      .replaceAll(FILE, (written) => this.#option ?? written)
      .replaceAll(ACCEPT, (written) => written + (this.#option ?? ''))
  }
}
