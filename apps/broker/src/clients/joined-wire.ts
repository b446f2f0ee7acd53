import { CROWDED_OUTPUT_BYTES, PENDING_OUTPUT_BYTES_LOW, PENDING_OUTPUT_BYTES_MAX } from '../limits.js'
import type { PendingOutput } from './pending-output.js'
import type { Wire, WireHandler } from './wire.js'
import { WireOutput } from './wire-output.js'

/**
 * Forwards the bytes of two wires to each other without copying them, no faster than the other end reads. While the
 * output of all wires is crowded, each holds about one chunk.
 * @returns the handler of each wire
 */
export function joinWires(one: Wire, other: Wire, all: PendingOutput): [WireHandler, WireHandler] {
  const [first, second] = [one, other].map((wire) => ({ wire, output: new WireOutput(all), isClosed: false }))
  return [new JoinedWire(first!, second!, all), new JoinedWire(second!, first!, all)]
}

interface End {
  readonly wire: Wire
  readonly output: WireOutput
  isClosed: boolean
}

class JoinedWire implements WireHandler {
  readonly #here: End
  readonly #there: End
  readonly #all: PendingOutput

  constructor(here: End, there: End, all: PendingOutput) {
    this.#here = here
    this.#there = there
    this.#all = all
  }

  handleBytes(chunk: Uint8Array): void {
    const { wire, output, isClosed } = this.#there
    if (isClosed) return
    wire.write([chunk])
    output.handleWritten([chunk], wire.pendingBytes)
    const bytesMax = this.#all.isCrowded ? CROWDED_OUTPUT_BYTES : PENDING_OUTPUT_BYTES_MAX
    if (wire.pendingBytes > bytesMax) this.#here.wire.pause()
  }

  handleProgress(): void {
    const { wire, output } = this.#here
    output.handleSent(wire.pendingBytes)
    if (wire.pendingBytes <= (this.#all.isCrowded ? 0 : PENDING_OUTPUT_BYTES_LOW)) this.#there.wire.resume()
  }

  handleClosed(): void {
    this.#here.isClosed = true
    this.#here.output.handleSent(0)
    this.#there.wire.end()
  }
}
