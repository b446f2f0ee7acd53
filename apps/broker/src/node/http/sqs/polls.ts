import { GomqError } from '@gomq/protocol'

/** A receive that waits. */
export interface Poll {
  readonly queue: string
  end?: () => void
}

/** The waiting receives of SQS clients. Each counts as a worker, and so would prevent the deletion of its queue. */
export class Polls {
  readonly waiting: Set<Poll> = new Set()
  readonly #closed = new Set<string>()

  /**
   * During a deletion, a receive would prevent it, and a send would make the queue again.
   * @throws GomqError UNAVAILABLE
   */
  checkOpen(queue: string): void {
    if (this.#closed.has(queue)) throw new GomqError('UNAVAILABLE', 'the queue is being deleted; try again in a moment')
  }

  /** Ends the polls of a queue, and keeps it closed until `work` has ended. */
  async without(queue: string, work: () => Promise<void>): Promise<void> {
    this.#closed.add(queue)
    try {
      for (const poll of this.waiting) if (poll.queue === queue) poll.end?.()
      await work()
    } finally {
      this.#closed.delete(queue)
    }
  }
}
