import type { BuiltInName, Variables } from '../../core/program/built-in-drivers.ts'
import type { LIBVIRT } from '../../core/program/libvirt-uri.ts'
import { loginTargets } from '../../core/program/login-targets.ts'
import { DriverError } from '../../drivers/driver-error.ts'
import type { DriverRequest, HttpDriver, OpenDriver } from '../../drivers/http-driver.ts'
import { answerWithin, unlessAborted } from '../../ports/deadline.ts'
import { CONTRACT_VERSION, type ProgramAnswer, type Verb } from '../../ports/program.ts'
import { checkAnswer } from './answer.ts'
import { ProgramFault } from './run.ts'

const CLOSE_LIMIT_MS = 2_000

type HttpDriverName = Exclude<BuiltInName, typeof LIBVIRT>

const MODULES: Readonly<Record<HttpDriverName, () => Promise<{ readonly openDriver: OpenDriver }>>> = {
  proxmox: () => import('../../drivers/proxmox/driver.ts'),
  vsphere: () => import('../../drivers/vsphere/driver.ts'),
  hetzner: () => import('../../drivers/hetzner/driver.ts'),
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
