import { Changes, type Unsubscribe } from '../../changes.ts'

/** While the gate is closed, callers of `passed` wait. Tests use this to make a server hang without losing requests. */
export class Gate {
  readonly #opened = new Changes<null>()
  #isOpen = true

  get isOpen(): boolean {
    return this.#isOpen
  }

  shut(): void {
    this.#isOpen = false
  }

  open(): void {
    if (this.#isOpen) return
    this.#isOpen = true
    this.#opened.emit(null)
  }

  onOpen(listener: () => void): Unsubscribe {
    return this.#opened.subscribe(listener)
  }

  async passed(): Promise<void> {
    while (!this.#isOpen) {
      await new Promise<void>((resolve) => {
        const unsubscribe = this.#opened.subscribe(() => {
          unsubscribe()
          resolve()
        })
      })
    }
  }
}
