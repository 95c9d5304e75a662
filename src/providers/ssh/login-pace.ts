import type { Address } from './address.ts'

/** `ufw limit` rejects the sixth connection within this time. It counts successful and rejected ones too. */
const COUNTED_MS = 30_000
/** The pauses after the first counted logins. They are short, because a host that reboots is out of service. */
const FIRST_PAUSES_MS = [500, 1_500, 3_000]
/** Allows four connections in the counted time, so each block of the firewall ends. */
const SLOW_PAUSE_MS = 8_000

interface Logins {
  times: number[]
  restsUntil: number
}

/** Chooses the pause after a failed login, so that retries do not keep a firewall closed. */
export class LoginPace {
  readonly #hosts = new Map<string, Logins>()

  count(host: Address, nowMs: number): void {
    this.#recent(host, nowMs).times.push(nowMs)
  }

  pauseMsAfterFailure(host: Address, nowMs: number): number {
    const logins = this.#recent(host, nowMs)
    // The client for etcd may retry the same host. Then each of the two gets half of the attempts.
    const clients = nowMs < logins.restsUntil ? 2 : 1
    const pauseMs = FIRST_PAUSES_MS[Math.max(logins.times.length - 1, 0)] ?? SLOW_PAUSE_MS * clients
    // A timer can fire slightly early, and its client must not count as a second one.
    logins.restsUntil = nowMs + pauseMs - 100
    return pauseMs
  }

  #recent({ address, port = 22 }: Address, nowMs: number): Logins {
    const key = `${address} ${port}`
    const logins = this.#hosts.getOrInsertComputed(key, () => ({ times: [], restsUntil: 0 }))
    logins.times = logins.times.filter((time) => nowMs - time <= COUNTED_MS)
    return logins
  }
}
