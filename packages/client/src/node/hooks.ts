import type { Headers, Offset } from '@gomq/protocol'
import { queueOf } from '@gomq/protocol'
import { queueMicrotask } from '@gomq/protocol/node'
import type { GroupMessage } from './groups/group-message.js'
import { callback, isRecord, type OptionRule } from './options/option-rules.js'
import type { Message } from './subscribing/message.js'

/**
 * Functions that a client calls around each publish, each request and the work on each message, for tracing and
 * frameworks. Pass them to `connect` as `hooks`. All functions are optional.
 *
 *     const timing: ClientHook = {
 *       publish: ({ headers }) => void (headers['sent-by'] = 'billing'),
 *       async handle({ messages }, handle) {
 *         const startMs = performance.now()
 *         try {
 *           return await handle()
 *         } finally {
 *           console.log(messages.length, performance.now() - startMs)
 *         }
 *       },
 *     }
 */
export interface ClientHook {
  /**
   * Called once for each call of `publish`, `publishAll`, `request`, `reply`, `add` and `transaction().publish`,
   * before anything is encoded or sent. If it throws, the call fails with that error and publishes nothing.
   *
   * @returns a function that the client calls once with the outcome, or nothing. For a message of a transaction, it is
   *   called after `commit`, and never if the program does not commit
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: a hook that only adds headers returns nothing.
  publish?(call: PublishCall): ((outcome: PublishOutcome) => void) | void
  /**
   * Called with each message that a worker or a loop gets, and with each batch of `subscription.batches()`. It must
   * call `handle` once and return its result.
   *
   * For a worker, `handle` runs the program's handler, so the handler sees an `AsyncLocalStorage` context set around
   * the call. If the promise that the hook returns rejects, the message is tried again, as if the handler had thrown.
   * For a loop, the promise of `handle` resolves when the loop asks for its next message or ends.
   */
  handle?<Result>(delivery: Delivery, handle: () => Promise<Result>): Promise<Result>
  /**
   * Called once for each call of `request`. It must call `request` once and return its result, which settles with the
   * answer, a timeout or another failure. The request's own publish happens inside it.
   */
  request?<Result>(call: RequestCall, request: () => Promise<Result>): Promise<Result>
  /** The headers that carry the trace of a message into the thread of its handler. @internal */
  threadHeaders?(message: Message): Record<string, string>
}

/** The broker that the client is connected to. Between connections it is the first one that the program named. */
export interface ServerAddress {
  readonly host: string
  readonly port: number
}

/** A call of `request`. */
export interface RequestCall {
  /** The id of the client that asks. */
  readonly clientId: string
  /** The client's broker. */
  readonly server?: ServerAddress
  /** The topic of the request. */
  readonly topic: string
}

/** A call that publishes one or more messages. */
export interface PublishCall {
  /** The id of the client that publishes. */
  readonly clientId: string
  /** The client's broker. */
  readonly server?: ServerAddress
  /** For `message.reply`: the message that it answers. */
  readonly request?: Message | undefined
  /** Undefined if each message of a `publishAll` names its own topic. */
  readonly topic: string | undefined
  /** Set for a job of a queue: the name of the queue. Then `topic` is internal, and holds the job's tenant. */
  readonly queue?: string
  /** Set for a job: its id. */
  readonly jobId?: string
  /**
   * The headers that the program gave for all messages of the call. The hook may add others: all messages get them,
   * except those that have a header of that name already.
   */
  readonly headers: Record<string, string | Uint8Array>
}

/** The result of a {@link PublishCall}. */
export interface PublishOutcome {
  /** Why the call failed; undefined if it succeeded. */
  readonly error: unknown
  /** Number of published messages; 0 after a failure, although some may be stored. */
  readonly count: number
  /** The highest offset of the published messages; -1 if none is known. */
  readonly lastOffset: Offset
  /** Set if `add` has stored nothing: the id of the earlier job. */
  readonly jobId?: string
}

/** Messages that the program begins to work on. */
export interface Delivery {
  /** The id of the client that received the messages. */
  readonly clientId: string
  /** The client's broker. */
  readonly server?: ServerAddress
  /** One message, or the messages of a batch. */
  readonly messages: readonly (Message | GroupMessage)[]
  /** The topic filters of the subscription, as the program gave them. */
  readonly filters: readonly string[]
  /** Name of the consumer group; undefined for a subscription without one. */
  readonly group: string | undefined
  /** Set for the jobs of a queue: the name of the queue. Then `filters` is empty. */
  readonly queue?: string
  /** Name of a durable subscription. */
  readonly subscription?: string | undefined
  /** Whether a worker's handler gets the message. False: a loop gets it. */
  readonly isWorker: boolean
}

/** The rule for the option `hooks`. */
export const HOOKS_RULE: OptionRule = {
  expected: 'an array of objects with the functions publish, request or handle',
  accepts: (value) =>
    Array.isArray(value) &&
    Array.from(value).every((hook) => {
      const { publish, handle, request } = Object(hook) as Partial<ClientHook>
      const areCallable = [publish, handle].every((each) => each === undefined || callback.accepts(each))
      return areCallable && ((publish ?? handle) != null || callback.accepts(request))
    }),
}

const FAILED = { count: 0, lastOffset: -1 as Offset }

/** Runs the `publish` hooks for one call, and reports the call's outcome to them. */
export class HookedPublish {
  /** The headers for all messages. A message with a header of the same name keeps its own. */
  readonly headers: Headers
  readonly #ends: ((outcome: PublishOutcome) => void)[] = []

  /** Calls the hooks. If one throws, reports the error to the earlier hooks and rethrows it. */
  constructor(hooks: readonly ClientHook[], source: Omit<PublishCall, 'headers'>, headers: unknown) {
    const call: PublishCall = {
      ...source,
      ...queueField(source.topic),
      headers: isRecord(headers) ? { ...(headers as PublishCall['headers']) } : {},
    }
    this.headers = call.headers
    try {
      for (const hook of hooks) {
        const end = hook.publish?.(call)
        if (typeof end === 'function') this.#ends.unshift(end)
      }
    } catch (error) {
      this.fail(error)
      throw error
    }
  }

  /** Waits for `publishing`, and returns its result. The hooks get the outcome before the program does. */
  async settle<Result>(
    publishing: Promise<Result>,
    stored: (result: Result) => Omit<PublishOutcome, 'error'>,
  ): Promise<Result> {
    let result: Result
    try {
      result = await publishing
    } catch (error) {
      this.fail(error)
      throw error
    }
    this.#emit({ error: undefined, ...stored(result) })
    return result
  }

  /** Reports to the hooks that the call failed. Some of its messages may be stored. */
  fail(error: unknown): void {
    this.#emit({ error, ...FAILED })
  }

  #emit(outcome: PublishOutcome): void {
    for (const end of this.#ends)
      try {
        end(outcome)
      } catch (error) {
        // The outcome of the publish is final. An error of the hook is a bug of the program, as in a listener.
        queueMicrotask(() => {
          throw error
        })
      }
  }
}

/** Runs `request` inside all hooks. The first hook is the outermost. */
export function hookedRequest<Result>(
  hooks: readonly ClientHook[],
  call: RequestCall,
  request: () => Promise<Result>,
): Promise<Result> {
  let inner = request
  for (const hook of hooks.toReversed()) {
    const next = inner
    if (typeof hook.request === 'function') inner = async () => hook.request!(call, next)
  }
  return inner()
}

/** The hooks around the messages of one subscription or worker. */
export class HookedDeliveries {
  readonly #hooks: readonly ClientHook[]
  readonly #source: () => Omit<Delivery, 'messages'>

  constructor(hooks: readonly ClientHook[], source: () => Omit<Delivery, 'messages'>) {
    this.#hooks = hooks
    this.#source = source
  }

  /** Runs `handle` inside all hooks. The first hook is the outermost. */
  async handle<Result>(messages: Delivery['messages'], handle: () => Promise<Result>): Promise<Result> {
    const source = this.#source()
    const delivery: Delivery = { ...source, ...queueField(source.group), messages }
    let inner = handle
    for (const hook of this.#hooks.toReversed()) {
      const next = inner
      if (hook.handle !== undefined) inner = async () => hook.handle!(delivery, next)
    }
    return inner()
  }

  /** The headers that carry the trace of a message into a thread; undefined if no hook traces. */
  threadHeaders(message: Message): Record<string, string> | undefined {
    return this.#hooks.findLast((hook) => hook.threadHeaders !== undefined)?.threadHeaders?.(message)
  }

  /**
   * Returns a loop over the same messages that runs the hooks. The work on a message lasts until the program asks for
   * the next one, or leaves the loop.
   */
  around<T extends Message | readonly Message[]>(loop: AsyncIterator<T, undefined>): AsyncIterableIterator<T> {
    let endTurn = () => {}
    const hooked: AsyncIterableIterator<T> = {
      next: async () => {
        endTurn()
        const result = await loop.next()
        if (result.done !== true) {
          // If several calls of `next` were waiting, each ends the work on the previous call's message.
          endTurn()
          const turn = new Promise<void>((resolve) => (endTurn = resolve))
          const messages = [result.value].flat() as Delivery['messages']
          // If a hook fails, that is a bug of the program, and becomes an unhandled rejection.
          void this.handle(messages, () => turn)
        }
        return result
      },
      return: async () => {
        endTurn()
        await loop.return?.()
        return { done: true, value: undefined }
      },
      [Symbol.asyncIterator]: () => hooked,
    }
    return hooked
  }
}

/** The field `queue` for a topic or a group. A name that is no text fails later, with the client's own error. */
function queueField(name: unknown): { readonly queue: string } | undefined {
  const queue = typeof name === 'string' ? queueOf(name) : undefined
  return queue === undefined ? undefined : { queue }
}
