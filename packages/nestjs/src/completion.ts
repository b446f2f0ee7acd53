import type { GroupMessage } from '@gomq/client'
import { defer, fromEvent, lastValueFrom, map, type Observable, of, takeUntil } from 'rxjs'

/**
 * Resolves with the last value when the Observable of a handler completes, also if it had none. Unsubscribes and
 * rejects when the worker gives the message up, as after `timeoutMs`.
 */
export function completion(result: Observable<unknown>, { signal }: GroupMessage): Promise<unknown> {
  const abandoned = defer(() => (signal.aborted ? of(null) : fromEvent(signal, 'abort')))
  return lastValueFrom(result.pipe(takeUntil(abandoned.pipe(map(() => signal.throwIfAborted())))), {
    defaultValue: undefined,
  })
}
