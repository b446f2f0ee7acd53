import { invariant, type Offset } from '@gomq/protocol'
import { OffsetNumbers } from '../offset-numbers.js'

/** Options for releasing many pins. */
export interface PinsOptions {
  /** Number of offsets that are removed in one turn of the event loop. */
  readonly perTurn: number
  /** Called if {@link Pins.handleTurn} must be called in another turn. */
  wake(): void
}

/**
 * Offsets of messages that must stay in the log, regardless of retention policies, because a part of the state still
 * needs them. Pins are counted, because two groups may need the same message.
 *
 * Offsets that are released together count as unpinned at once. They are removed from memory over several turns,
 * because there may be a million.
 */
export class Pins {
  /** How many times each offset is pinned, including those in {@link #leaving}. */
  readonly #times = new OffsetNumbers()
  /** Released offsets that were not removed yet. */
  readonly #leaving: OffsetNumbers[] = []
  #options: PinsOptions = { perTurn: Number.POSITIVE_INFINITY, wake: () => {} }

  /** From now on, removes released offsets over several turns instead of all at once. */
  useTurns(options: PinsOptions): void {
    this.#options = options
  }

  /** Number of offsets that are pinned or were just released. */
  get count(): number {
    return this.#times.size
  }

  /** Whether released offsets still wait for their removal. */
  get isReleasing(): boolean {
    return this.#leaving.length > 0
  }

  /**
   * The pinned offsets, in any order. They may change while they are iterated: every offset that is pinned from the
   * start to the end is returned. Some may be returned twice, and some may have just been released.
   */
  *offsets(): Generator<Offset> {
    yield* this.#times.keys() as Iterable<Offset>
  }

  /** Number of offsets in [from, to) that are pinned or were just released. */
  countIn(from: number, to: number): number {
    return this.#times.countIn(from, to)
  }

  /** Pins an offset once more. */
  add(offset: number): void {
    this.#times.set(offset, (this.#times.get(offset) ?? 0) + 1)
  }

  /** Undoes one {@link add}. */
  remove(offset: number): void {
    const times = this.#times.get(offset)
    invariant(times !== undefined, 'only a pinned offset is released')
    if (times > 1) this.#times.set(offset, times - 1)
    else this.#times.delete(offset)
  }

  /** Undoes one {@link add} for each of these offsets. Takes ownership of the map. */
  removeAll(offsets: OffsetNumbers): void {
    if (offsets.size === 0) return
    this.#leaving.push(offsets)
    // If `#leaving` was not empty before, another turn is already requested.
    if (this.#leaving.length === 1) this.handleTurn()
  }

  /** Removes the next part of the released offsets. */
  handleTurn(): void {
    let left = this.#options.perTurn
    for (let offsets = this.#leaving[0]; offsets !== undefined; offsets = this.#leaving[0]) {
      for (const offset of offsets.keys()) {
        if (left-- === 0) return this.#options.wake()
        offsets.delete(offset)
        this.remove(offset)
      }
      this.#leaving.shift()
    }
  }
}

/** A map by offset that pins its keys. It must be cleared before it is dropped. */
export class PinningMap extends OffsetNumbers {
  readonly #pins: Pins

  constructor(pins: Pins) {
    super()
    this.#pins = pins
  }

  override set(offset: number, value: number): boolean {
    const isNew = super.set(offset, value)
    if (isNew) this.#pins.add(offset)
    return isNew
  }

  override delete(offset: number): boolean {
    const wasThere = super.delete(offset)
    if (wasThere) this.#pins.remove(offset)
    return wasThere
  }

  /** @returns the removed entries; `Pins` owns the returned map and will empty it */
  override take(from: number, to: number): OffsetNumbers {
    const taken = super.take(from, to)
    this.#pins.removeAll(taken)
    return taken
  }
}
