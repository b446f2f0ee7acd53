/** Number of names that are remembered. Fields beyond this number share the slots of earlier ones. */
const SLOTS = 64

/** Bytes of a slot: the tag, and a name of up to 15 ASCII characters. */
export const NAME_SLOT_BYTES = 16

/**
 * The encoded field names of the last value, in their order. A program mostly publishes values of the same shape, and
 * copying the 16 bytes of a slot is faster than encoding a name again.
 */
export class FieldNames {
  readonly #names: (string | undefined)[] = new Array<undefined>(SLOTS).fill(undefined)
  readonly #encoded = new DataView(new ArrayBuffer(SLOTS * NAME_SLOT_BYTES))

  /**
   * Writes the name if the field with this number had the same name before.
   * @param target  must have space for {@link NAME_SLOT_BYTES} at `at`. All of them may be overwritten
   * @returns whether it was written; it then takes `name.length + 1` bytes
   */
  write(field: number, name: string, target: DataView, at: number): boolean {
    if (this.#names[field % SLOTS] !== name) return false
    copySlot(this.#encoded, (field % SLOTS) * NAME_SLOT_BYTES, target, at)
    return true
  }

  /** Remembers a name that was just encoded from `at` to `end`, unless it is long or not ASCII. */
  remember(field: number, name: string, source: DataView, at: number, end: number): void {
    if (end - at > NAME_SLOT_BYTES || end - at !== name.length + 1) return
    this.#names[field % SLOTS] = name
    copySlot(source, at, this.#encoded, (field % SLOTS) * NAME_SLOT_BYTES)
  }
}

function copySlot(source: DataView, from: number, target: DataView, to: number): void {
  target.setUint32(to, source.getUint32(from, true), true)
  target.setUint32(to + 4, source.getUint32(from + 4, true), true)
  target.setUint32(to + 8, source.getUint32(from + 8, true), true)
  target.setUint32(to + 12, source.getUint32(from + 12, true), true)
}
