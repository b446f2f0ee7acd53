/** The bytes of a file in memory. The memory doubles when it is full, so that many small writes stay cheap. */
export class FileImage {
  #memory: Uint8Array
  #length: number

  /** @param bytes  initial content; copied */
  constructor(bytes: Uint8Array = new Uint8Array(0)) {
    this.#memory = bytes.slice()
    this.#length = bytes.byteLength
  }

  /** The current bytes; valid until the next change. */
  get bytes(): Uint8Array {
    return this.#memory.subarray(0, this.#length)
  }

  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.byteLength
    this.#reserve(end)
    this.#memory.set(bytes, position)
    this.#length = Math.max(this.#length, end)
  }

  resize(length: number): void {
    this.#reserve(length)
    if (length < this.#length) this.#memory.fill(0, length, this.#length)
    this.#length = length
  }

  flipBit(position: number, bit: number): void {
    if (position < this.#length) this.#memory[position]! ^= 1 << bit
  }

  #reserve(bytes: number): void {
    if (bytes <= this.#memory.byteLength) return
    const grown = new Uint8Array(Math.max(bytes, this.#memory.byteLength * 2))
    grown.set(this.bytes)
    this.#memory = grown
  }
}
