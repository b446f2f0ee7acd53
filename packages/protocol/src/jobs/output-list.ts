import { OUTPUT_LIST_MAX } from '../packets/output-lists.js'

/**
 * Counted bytes of chunks that several entries of a list may have together. A larger entry gets a packet of its own. So
 * a list stays below every limit of a frame.
 */
const OUTPUT_LIST_BYTES = 128 * 1024

/** Gathers the entries of one WRITES, WRITTEN or PAGES, and passes them on when no more fit. */
export class OutputList<Entry> {
  readonly #send: (entries: Entry[]) => void
  #entries: Entry[] = []
  #bytes = 0

  constructor(send: (entries: Entry[]) => void) {
    this.#send = send
  }

  /** @param bytes  the counted bytes of its chunks */
  add(entry: Entry, bytes: number): void {
    if (this.#entries.length === OUTPUT_LIST_MAX || this.#bytes + bytes > OUTPUT_LIST_BYTES) this.flush()
    this.#entries.push(entry)
    this.#bytes += bytes
  }

  /** Passes on the entries so far, if there are any. */
  flush(): void {
    const entries = this.#entries
    if (entries.length === 0) return
    this.clear()
    this.#send(entries)
  }

  clear(): void {
    this.#entries = []
    this.#bytes = 0
  }
}
