import type { GroupMessage } from '../groups/group-message.js'

/** What the handlers of a worker are working on. */
export class RunningMessages<T> {
  /**
   * For each loop, the message that its handler has. With batches, each loop has `batch.size` slots. An array, because
   * with a `Set` a quick message would take 25 % longer.
   */
  readonly slots: (GroupMessage<T> | undefined)[] = []
  /** Number of loops that have taken messages. Their handlers may not have started yet. */
  busyLoops = 0
}
