import type { BuiltInName, Variables } from '../../core/program/built-in-drivers.js'
import type { LIBVIRT } from '../../core/program/libvirt-uri.js'
import { loginTargets } from '../../core/program/login-targets.js'
import { DriverError } from '../../drivers/driver-error.js'
import type { DriverRequest, HttpDriver, OpenDriver } from '../../drivers/http-driver.js'
import { answerWithin, unlessAborted } from '../../ports/deadline.js'
import { CONTRACT_VERSION, type ProgramAnswer, type Verb } from '../../ports/program.js'
import { checkAnswer } from './answer.js'
import { ProgramFault } from './run.js'

const CLOSE_LIMIT_MS = 2_000

type HttpDriverName = Exclude<BuiltInName, typeof LIBVIRT>

const MODULES: Readonly<Record<HttpDriverName, () => Promise<{ readonly openDriver: OpenDriver }>>> = {
  proxmox: () => import('../../drivers/proxmox/driver.js'),
  vsphere: () => import('../../drivers/vsphere/driver.js'),
  hetzner: () => import('../../drivers/hetzner/driver.js'),
}

export function runsInWorker(program: string): program is HttpDriverName {
  return Object.hasOwn(MODULES, program)
}

/** Calls a built-in driver as a function, and keeps it between calls. */
export class InWorker {
  readonly #name: HttpDriverName
  readonly #targets: readonly string[]
  readonly #env: Variables
  #driver: HttpDriver | undefined

  constructor(name: HttpDriverName, targets: readonly string[], env: Variables) {
    this.#name = name
    this.#targets = targets
    this.#env = env
  }

  async answer(verb: Verb, request: DriverRequest, signal: AbortSignal): Promise<ProgramAnswer> {
    const { openDriver } = await MODULES[this.#name]()
    let answer: ProgramAnswer
    try {
      this.#driver ??= openDriver({ targets: this.#loginTargets(), env: this.#env })
      answer = await unlessAborted(this.#driver.answer(verb, request, signal), signal)
    } catch (error) {
      signal.throwIfAborted()
      // The message of another error can quote a reply, and so a secret.
      if (!(error instanceof DriverError))
        throw new ProgramFault(`could not read a reply to ${verb} (${(error as Error).name})`, { cause: error })
      answer = { error: { kind: error.kind, message: error.message } }
    }
    return checkAnswer(verb, { version: CONTRACT_VERSION, ...answer })
  }

  /** Never fails, because a session also expires. A later call opens the driver again. */
  async close(): Promise<void> {
    const driver = this.#driver
    this.#driver = undefined
    const never = new AbortController().signal
    await answerWithin(CLOSE_LIMIT_MS, never, async (signal) => driver?.close?.(signal)).catch(() => undefined)
  }

  #loginTargets(): readonly string[] {
    const allowed = loginTargets(this.#name, this.#targets, this.#env)
    if ('refusal' in allowed) throw new DriverError('failed', allowed.refusal)
    return allowed.targets
  }
}
