import type { Connection } from './openssh/connection.ts'

const IDLE_MS = 30_000
/** Behind a jump host, each connection needs four processes and almost 3 MB. */
const MOST_OPEN = 50

/** Keeps a connection open until the returned function is called. */
export type Hold = () => () => void

/** Closes connections that are idle for long, or too many. Never closes one that a command or another connection uses. */
export class OpenConnections {
  /** The functions that close the idle connections, the oldest first. */
  readonly #idle = new Set<() => void>()
  #count = 0

  /**
   * Makes room, and logs in. `forget` is called before the connection closes, or after it has ended by itself. With
   * `mayIdle`, only a lack of room closes it.
   */
  async add<C extends Pick<Connection, 'close' | 'ended'>>(
    logIn: () => Promise<C>,
    forget: () => void,
    mayIdle = false,
  ): Promise<{ readonly connection: C; readonly hold: Hold }> {
    this.#count++
    // A command that has just asked for an idle connection does not hold it yet.
    setImmediate(() => this.#makeRoom())
    const connection = await logIn().catch((error: unknown) => {
      this.#count--
      throw error
    })
    let holders = 0
    let isOpen = true
    const close = (): void => {
      if (!isOpen) return
      isOpen = false
      this.#count--
      this.#idle.delete(close)
      clearTimeout(timer)
      forget()
      connection.close()
    }
    const timer = setTimeout(() => holders === 0 && !mayIdle && close(), IDLE_MS).unref()
    void connection.ended.then(close)
    const hold: Hold = () => {
      holders++
      this.#idle.delete(close)
      return () => {
        if (--holders > 0 || !isOpen) return
        timer.refresh()
        this.#idle.add(close)
      }
    }
    return { connection, hold }
  }

  #makeRoom(): void {
    for (const close of this.#idle) if (this.#count > MOST_OPEN) close()
  }
}
