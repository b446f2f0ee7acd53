import type { GomqError } from '@gomq/protocol'
import { Listeners } from '../listeners.js'
import type { GroupMessage } from './group-message.js'

/** The events of a worker and the arguments of their listeners. Events added after release 0.2.0 are optional here. */
export interface WorkerEvents<T = unknown> {
  /** The message is done, and the broker has stored that. `result` is what the handler returned. */
  completed?: (info: { readonly message: GroupMessage<T>; readonly result: unknown }) => void
  /**
   * The attempt failed, because the handler threw, took longer than `timeoutMs`, or called `message.nack()`. The
   * message is tried again after a while, unless the handler had acknowledged it. `error` is what the handler threw, or
   * the reason that it gave. A value that is no `Error` comes as an error with its message and fields, and as `cause`.
   */
  failed: (info: { readonly message: GroupMessage<T>; readonly error: Error }) => void
  /** The message became a dead letter: this was the last attempt, or the handler called `message.fail()`. */
  dead: (info: { readonly message: GroupMessage<T>; readonly error: Error }) => void
  /**
   * This worker has lost the message before the broker stored an outcome. Another worker may get it, so the work may be
   * done twice.
   */
  lost?: (info: { readonly message: GroupMessage<T>; readonly error: GomqError }) => void
  /** The worker has been idle for one second since it finished its last message. */
  drained: () => void
  /** The worker has ended, and not because the program closed it. `worker.done` rejects with the same error. */
  error?: (error: GomqError) => void
}

/** The listeners of a worker. */
export class WorkerListeners<T> extends Listeners<Required<WorkerEvents<T>>> {
  constructor() {
    super(['completed', 'failed', 'dead', 'lost', 'drained', 'error'])
  }
}
