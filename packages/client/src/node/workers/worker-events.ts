import type { GomqError } from '@gomq/protocol'
import type { GroupMessage } from '../groups/group-message.js'
import { Listeners } from '../listeners.js'

/**
 * What a handler threw. It always has a `message`: an error, or another instance of a class with a message, is passed
 * on as it is. Any other value comes as an `Error` with its message and fields, and with the value as `cause`.
 */
// biome-ignore lint/suspicious/noExplicitAny: programs both cast it, as for `unknown`, and read it as an `Error`
type Thrown = any

/**
 * The events of a worker and the arguments of their listeners. The end of an attempt is emitted when its handler has
 * ended and the broker has stored its outcome.
 */
export interface WorkerEvents<T = unknown> {
  /**
   * The attempt failed, because the handler threw, took longer than `timeoutMs`, or called `message.nack()`. The
   * message is tried again after a while, unless the handler had acknowledged it. `error` is what the handler threw, or
   * the reason that it gave.
   */
  failed: (info: { readonly message: GroupMessage<T>; readonly error: Thrown }) => void
  /**
   * The message became a dead letter: this was the last attempt, or the handler called `message.fail()`. If a job of
   * a queue dies without a handler, as when its process is killed, one of the queue's workers that listen emits this
   * with the code JOB_DEAD. In another group there is no event then: subscribe to its `deadLetterTopic`.
   */
  dead: (info: { readonly message: GroupMessage<T>; readonly error: Thrown }) => void
  /**
   * The worker has been idle for one second since it finished its last message. In a queue it also waits for jobs that
   * a rate limit holds back, and for `queued` jobs that will start by themselves within ten minutes. With a rate limit,
   * it also waits for retries that are due within that time.
   */
  drained: () => void
  /** An attempt begins: the handler is about to get the message. */
  active: (info: { readonly message: GroupMessage<T> }) => void
  /** The message is done, and the broker has stored that. `result` is what the handler returned. */
  completed: (info: { readonly message: GroupMessage<T>; readonly result: unknown }) => void
  /**
   * This worker has lost the message before the broker stored an outcome. Another worker may get it, so the work may be
   * done twice.
   */
  lost: (info: { readonly message: GroupMessage<T>; readonly error: GomqError }) => void
  /**
   * The job was cancelled while its handler ran, and the handler has ended. This comes instead of `completed`, `failed`
   * or `dead`.
   */
  cancelled: (info: { readonly message: GroupMessage<T> }) => void
  /** The worker has ended, and not because the program closed it. `worker.done` rejects with the same error. */
  error: (error: GomqError) => void
}

/** The listeners of a worker. */
export class WorkerListeners<T> extends Listeners<WorkerEvents<T>> {
  constructor() {
    super(['active', 'completed', 'failed', 'dead', 'lost', 'cancelled', 'drained', 'error'])
  }
}
