import { Refusal } from './errors.ts'

const PER_HOUR = 3600

/** A project regains one request each second ("Rate Limiting" in Hetzner's API reference). */
export class RateLimit {
  #left = PER_HOUR
  #countedAtMs = performance.now()

  /** Set it to simulate other clients of the project. */
  get left(): number {
    return Math.min(PER_HOUR, this.#left + (performance.now() - this.#countedAtMs) / 1000)
  }

  set left(requests: number) {
    this.#left = requests
    this.#countedAtMs = performance.now()
  }

  take(): void {
    if (this.left < 1) throw new Refusal('rate_limit_exceeded', `limit of ${PER_HOUR} requests per hour reached`)
    this.left -= 1
  }

  headers(): Record<string, string> {
    return {
      'RateLimit-Limit': String(PER_HOUR),
      'RateLimit-Remaining': String(Math.max(0, Math.floor(this.left))),
      'RateLimit-Reset': String(Math.ceil(Date.now() / 1000 + PER_HOUR - this.left)),
    }
  }
}
