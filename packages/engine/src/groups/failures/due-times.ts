import { Deadlines } from '../../collections/deadlines.js'
import { offsetsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'

/** Length of a slot in milliseconds. Messages in the same slot are due together. */
const SLOT_MS = 100

/** Most offsets in a plain list, which is small but is searched as a whole. All messages may be due at one time. */
const LIST_LENGTH_MAX = 1024

/** The due times of up to a million messages. Their offsets are stored in slots of a tenth of a second. */
export class DueTimes {
  /** By the time at which the slot is due. */
  readonly #offsets = new Map<number, number[] | ScatteredOffsets>()
  readonly #slots = new Deadlines<number>()

  /** When the next messages are due; undefined if there are none. */
  get nextMs(): number | undefined {
    return this.#slots.nextMs
  }

  /** Adds a message that is due at `dueMs`, or unless `isExact` up to a tenth of a second later. */
  add(offset: number, dueMs: number, isExact = false): void {
    const slot = isExact ? dueMs : slotOf(dueMs)
    const offsets = this.#offsets.get(slot)
    if (offsets === undefined) {
      this.#offsets.set(slot, [offset])
      this.#slots.set(slot, slot)
    } else if (!Array.isArray(offsets)) offsets.add(offset, offset + 1)
    else if (offsets.push(offset) > LIST_LENGTH_MAX) {
      this.#offsets.set(slot, new ScatteredOffsets())
      for (const each of offsets) this.add(each, slot, true)
    }
  }

  /** Removes a message that was due at `dueMs`. @returns whether it was there */
  delete(offset: number, dueMs: number): boolean {
    return this.#deleteFrom(slotOf(dueMs), offset) || this.#deleteFrom(dueMs, offset)
  }

  #deleteFrom(slot: number, offset: number): boolean {
    const offsets = this.#offsets.get(slot)
    if (Array.isArray(offsets) ? !offsets.includes(offset) : !offsets?.has(offset)) return false
    if (Array.isArray(offsets)) offsets.splice(offsets.indexOf(offset), 1)
    else offsets!.remove(offset, offset + 1)
    this.#dropIfEmpty(slot)
    return true
  }

  /** Removes and returns up to `countMax` offsets that are due, the earliest slot first. */
  takeDue(nowMs: number, countMax: number): number[] {
    const taken: number[] = []
    while (taken.length < countMax && this.nextMs !== undefined && this.nextMs <= nowMs) {
      const slot = this.nextMs
      const offsets = this.#offsets.get(slot)!
      const left = countMax - taken.length
      for (const offset of Array.isArray(offsets) ? offsets.splice(-left) : takeFirst(offsets, left)) taken.push(offset)
      this.#dropIfEmpty(slot)
    }
    return taken
  }

  #dropIfEmpty(slot: number): void {
    const offsets = this.#offsets.get(slot)!
    if ((Array.isArray(offsets) ? offsets.length : offsets.count) > 0) return
    this.#offsets.delete(slot)
    this.#slots.delete(slot)
  }
}

function slotOf(dueMs: number): number {
  return Math.ceil(dueMs / SLOT_MS) * SLOT_MS
}

function takeFirst(offsets: ScatteredOffsets, count: number): Iterable<number> {
  const end = offsets.reach(0, Number.POSITIVE_INFINITY, count)
  const ranges = offsets.within(0, end)
  offsets.remove(0, end)
  return offsetsOf(ranges)
}
