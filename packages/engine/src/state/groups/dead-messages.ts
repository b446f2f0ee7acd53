import type { OffsetNumbers } from '../offset-numbers.js'
import { PinningMap, type Pins } from '../retention/pins.js'

/** Called when a dead message in [from, to) has come, has left or has another error. It must not read the state. */
export type DeadWatcher = (from: number, to: number) => void

/** The dead messages of a group, each with the offset of its dead letter. */
export class DeadMessages extends PinningMap {
  readonly #watcher: DeadWatcher

  constructor(pins: Pins, watcher: DeadWatcher) {
    super(pins)
    this.#watcher = watcher
  }

  override set(offset: number, letterOffset: number): boolean {
    this.#watcher(offset, offset + 1)
    return super.set(offset, letterOffset)
  }

  override delete(offset: number): boolean {
    const wasThere = super.delete(offset)
    if (wasThere) this.#watcher(offset, offset + 1)
    return wasThere
  }

  override take(from: number, to: number): OffsetNumbers {
    const { size } = this
    const taken = super.take(from, to)
    if (this.size < size) this.#watcher(from, to)
    return taken
  }
}
