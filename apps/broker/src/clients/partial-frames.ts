import { type ErrorCode, GomqError } from '@gomq/protocol'
import { BUFFER_BYTES_SPARED, FRAME_TURN_MS, RECEIVING_INTERVAL_MS } from '../limits.js'
import type { Scheduler, Timer } from '../scheduler.js'
import { takesTooMuch } from '../shared-buffer.js'
import { PauseReason, type Peer } from './peer.js'

/** A connection whose client sends frames. */
export interface Sender extends Pick<Peer, 'pause' | 'resume'> {
  refuse(code: ErrorCode, message: string): void
  /** Tells the client that the broker is alive. */
  sendReceiving(): void
}

/**
 * Counts the incomplete frames of all connections. Beyond the limit, senders of large frames take turns: one completes
 * its frame, and the others are not read from. A sender that is closed instead would connect and send its frame again.
 */
export class PartialFrames {
  readonly #bytesMax: number
  readonly #scheduler: Scheduler
  readonly #step: (run: () => void) => void
  readonly #bySender = new Map<Sender, number>()
  #bytes = 0
  /** The sender that may exceed the limit. There is one whenever others wait. */
  #turn: { readonly sender: Sender; awaitedMs: number } | undefined
  /** In the order of their arrival. */
  readonly #waiting = new Set<Sender>()
  #timer: Timer | undefined

  constructor(bytesMax: number, scheduler: Scheduler, step: (run: () => void) => void) {
    this.#bytesMax = bytesMax
    this.#scheduler = scheduler
    this.#step = step
  }

  /**
   * Sets the size of a sender's incomplete frame, and pauses the sender if it must wait. Called within a step.
   * @param bytes  0: the sender has none, or is closed
   * @throws GomqError LIMIT_EXCEEDED  so many senders wait that the starts of their frames take too much
   */
  count(sender: Sender, bytes: number): void {
    const before = this.#bySender.get(sender) ?? 0
    if (bytes === before) return
    this.#bytes += bytes - before
    if (bytes === 0) this.#bySender.delete(sender)
    else this.#bySender.set(sender, bytes)
    if (bytes < before) this.#handleFrameOver(sender)
    if (this.#turn?.sender === sender || !takesTooMuch(bytes, this.#bytes, this.#bytesMax)) return
    if (this.#turn === undefined) this.#turn = { sender, awaitedMs: 0 }
    else if (this.#bytes - this.#bySender.get(this.#turn.sender)! > 2 * this.#bytesMax) throw this.#refusal()
    else {
      this.#waiting.add(sender)
      sender.pause(PauseReason.FRAMES)
      this.#arm()
    }
  }

  /** Cancels the timer. */
  stop(): void {
    this.#timer?.cancel()
  }

  #handleFrameOver(sender: Sender): void {
    if (this.#turn === undefined) return
    this.#admit(sender)
    // Each sender reads one more chunk before it can be paused again.
    if (this.#bytes + this.#waiting.size * BUFFER_BYTES_SPARED <= this.#bytesMax) {
      this.#turn = undefined
      for (const each of this.#waiting) this.#admit(each)
    } else if (this.#turn.sender === sender) {
      const [next] = this.#waiting
      this.#turn = next && { sender: next, awaitedMs: 0 }
      if (next !== undefined) this.#admit(next)
    }
  }

  #admit(sender: Sender): void {
    if (this.#waiting.delete(sender)) sender.resume(PauseReason.FRAMES)
  }

  #arm(): void {
    this.#timer ??= this.#scheduler.schedule(RECEIVING_INTERVAL_MS, () =>
      this.#step(() => {
        this.#timer = undefined
        if (this.#waiting.size > 0) this.#check()
      }),
    )
  }

  /** Tells the waiting senders that the broker is alive, and ends a turn that takes too long. */
  #check(): void {
    for (const sender of this.#waiting) sender.sendReceiving()
    const turn = this.#turn!
    // Intervals are counted, because the sender is not at fault while this process is busy.
    turn.awaitedMs += RECEIVING_INTERVAL_MS
    if (turn.awaitedMs >= FRAME_TURN_MS) {
      const { code, message } = this.#refusal()
      turn.sender.refuse(code, message)
    }
    this.#arm()
  }

  #refusal(): GomqError {
    return new GomqError(
      'LIMIT_EXCEEDED',
      `incomplete frames of all clients take ${this.#bytes} bytes; the limit is ${this.#bytesMax}; connect again later, or start the broker with more memory (--memory-bytes)`,
    )
  }
}
