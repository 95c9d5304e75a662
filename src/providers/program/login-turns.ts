import { execFile } from 'node:child_process'
import { LOGINS_AT_ONCE, parseLibvirtUri } from '../../core/program/libvirt-uri.ts'
import { unlessAborted } from '../../ports/deadline.ts'

/** Each call logs in to all hypervisors. Behind a jump host, calls take turns, so that it drops no login. */
export class LoginTurns {
  readonly #destinations: readonly string[]
  readonly #env: NodeJS.ProcessEnv
  readonly #waiting: (() => void)[] = []
  /** Kept only while calls run, because the user can change the SSH configuration. */
  #most: Promise<number> | undefined
  #running = 0

  constructor(targets: readonly string[], env: NodeJS.ProcessEnv) {
    this.#destinations = targets.flatMap((target) => parseLibvirtUri(target)?.ssh ?? [])
    this.#env = env
  }

  run<T>(place: 'first' | 'last', signal: AbortSignal, calls: () => Promise<T>): Promise<T> {
    const result = this.#take(place).then(() => calls().finally(() => this.#passOn()))
    return unlessAborted(result, signal)
  }

  async #readMost(): Promise<number> {
    const jumps = await Promise.all(this.#destinations.map((one) => mayHaveJumpHost(one, this.#env)))
    return Math.max(1, Math.floor(LOGINS_AT_ONCE / jumps.filter(Boolean).length))
  }

  async #take(place: 'first' | 'last'): Promise<void> {
    this.#most ??= this.#readMost()
    const most = await this.#most
    if (this.#running < most) this.#running++
    else await new Promise<void>((begin) => this.#waiting[place === 'first' ? 'unshift' : 'push'](begin))
  }

  #passOn(): void {
    const next = this.#waiting.shift()
    if (next) next()
    else this.#running--
    if (this.#running === 0) this.#most = undefined
  }
}

/** `ssh -G` prints the user's settings for a host, and connects to nothing. */
function mayHaveJumpHost(destination: string, env: NodeJS.ProcessEnv): Promise<boolean> {
  return new Promise((resolve) => {
    execFile('ssh', ['-G', destination], { env, timeout: 5_000 }, (error, settings) =>
      resolve(error !== null || /^proxy(jump|command) /m.test(settings)),
    )
  })
}
