import { Deadlines } from '../../deadlines.js'

/** Length of a slot in milliseconds. Messages in the same slot are due together. */
const SLOT_MS = 100

/** The due times of up to a million messages. Their offsets are stored in slots of a tenth of a second. */
export class DueTimes {
  readonly #offsets = new Map<number, number[]>()
  readonly #slots = new Deadlines<number>()

  /** When the next messages are due; undefined if there are none. */
  get nextMs(): number | undefined {
    return this.#slots.nextMs
  }

  /** Adds a message that is due at `dueMs`, or up to a tenth of a second later. */
  add(offset: number, dueMs: number): void {
    const slot = Math.ceil(dueMs / SLOT_MS)
    const offsets = this.#offsets.get(slot)
    if (offsets !== undefined) {
      offsets.push(offset)
      return
    }
    this.#offsets.set(slot, [offset])
    this.#slots.set(slot, slot * SLOT_MS)
  }

  /** Removes a message that was due at `dueMs`. Searches its whole slot. @returns whether it was there */
  delete(offset: number, dueMs: number): boolean {
    const slot = Math.ceil(dueMs / SLOT_MS)
    const offsets = this.#offsets.get(slot)
    const at = offsets?.indexOf(offset) ?? -1
    if (at < 0) return false
    offsets!.splice(at, 1)
    if (offsets!.length === 0) {
      this.#offsets.delete(slot)
      this.#slots.delete(slot)
    }
    return true
  }

  /** Removes and returns up to `countMax` offsets that are due, the earliest slot first. */
  takeDue(nowMs: number, countMax: number): number[] {
    const taken: number[] = []
    while (taken.length < countMax && this.nextMs !== undefined && this.nextMs <= nowMs) {
      const slot = this.nextMs / SLOT_MS
      const offsets = this.#offsets.get(slot)!
      for (const offset of offsets.splice(taken.length - countMax)) taken.push(offset)
      if (offsets.length > 0) break
      this.#offsets.delete(slot)
      this.#slots.delete(slot)
    }
    return taken
  }
}
