import type { GomqError, Offset } from '@gomq/protocol'
import type { PublishAck } from '../../session/publishing/publish-batch.js'
import type { Waiter } from '../../session/waiter.js'
import { abortError, onAbort } from '../abort.js'
import { refuse } from '../options/option-rules.js'

/** Where `publishAll` takes its messages from: an array, a generator, or any other sync or async iterable. */
export type PublishSource<T> = Iterable<T> | AsyncIterable<T>

/** Options of `publishAll` for messages that each have their own topic and options. */
export interface PublishAllOptions {
  /** Aborts the call with ABORTED. Messages already taken from the source may still be stored. */
  readonly signal?: AbortSignal
}

/** What `publishAll` resolves with. */
export interface PublishAllResult {
  /** Number of messages that were published. */
  readonly count: number
  /** The highest offset of the published messages; -1 if none was stored (QoS 0). */
  readonly lastOffset: Offset
}

/** What {@link publishAll} needs from a client. */
export interface PublishAllPort<T> {
  /** @throws GomqError  the value cannot be published */
  publish(value: T, waiter: Waiter<PublishAck>): void
  /** Resolves when the buffer has space again; undefined if it has space now. */
  bufferSpace(): Promise<void> | undefined
  /** Called after a wait for the source or the buffer, because the clock must then be read again. */
  handleWait(): void
}

/**
 * Publishes all values with one promise, and waits while the buffer is full. At the first failure it stops, even if it
 * is waiting for the source or the buffer, and takes nothing more from the source.
 *
 * @throws GomqError  the first failure; ABORTED if the signal fires; or what the source throws
 */
export async function publishAll<T>(
  values: PublishSource<T>,
  port: PublishAllPort<T>,
  signal: AbortSignal | null | undefined,
): Promise<PublishAllResult> {
  // Text and bytes are iterable, but no program means to publish single letters.
  if (typeof values !== 'object' || values === null || values instanceof Uint8Array || !isIterable(values))
    refuse('what to publish', values, 'an array, a generator or an async iterable')
  let count = 0
  let settled = 0
  let lastOffset = -1
  let failure: GomqError | undefined
  let wake = () => {}
  const fail = (error: GomqError) => {
    failure ??= error
    wake()
  }
  const waiter: Waiter<PublishAck> = {
    resolve: (ack) => {
      settled++
      if (ack.offset > lastOffset) lastOffset = ack.offset
      if (settled === count) wake()
    },
    reject: (error) => {
      settled++
      fail(error)
    },
  }
  /** Settles as `promise` does, or with undefined as soon as a publish fails. */
  const unlessFailed = <R>(promise: Promise<R>): Promise<R | undefined> =>
    new Promise((resolve, reject) => {
      wake = () => {
        if (failure !== undefined) resolve(undefined)
      }
      wake()
      promise.then(resolve, reject)
    })
  const abort = () => fail(abortError(signal!, 'publishAll'))
  if (signal?.aborted) throw abortError(signal, 'publishAll')
  const ignoreSignal = signal ? onAbort(signal, abort) : undefined
  try {
    if (Symbol.asyncIterator in values) {
      const source = values[Symbol.asyncIterator]()
      let isExhausted = false
      try {
        while (failure === undefined) {
          const result = await unlessFailed(Promise.resolve(source.next()))
          isExhausted = result?.done === true
          if (result === undefined || isExhausted) break
          port.handleWait()
          await publishOne(result.value)
        }
      } finally {
        // Not awaited, because a source that hangs must not delay the error.
        if (!isExhausted) Promise.resolve(source.return?.()).catch(() => {})
      }
    } else {
      for (const value of values) {
        const bufferSpace = publishOne(value)
        if (bufferSpace !== undefined) {
          await bufferSpace
          port.handleWait()
        }
        if (failure !== undefined) break
      }
    }
    if (settled < count && failure === undefined) {
      await new Promise<void>((resolve) => {
        wake = resolve
      })
    }
  } finally {
    ignoreSignal?.()
  }
  if (failure !== undefined) throw failure
  return { count, lastOffset: lastOffset as Offset }

  function publishOne(value: T): Promise<void> | undefined {
    count++
    port.publish(value, waiter)
    const bufferSpace = failure === undefined ? port.bufferSpace() : undefined
    return bufferSpace && unlessFailed(bufferSpace)
  }
}

function isIterable(values: object): boolean {
  return Symbol.iterator in values || Symbol.asyncIterator in values
}
