import { GomqError } from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node'
import type { Run, Statement } from './statement.js'

/** How long the outbox waits for a connection, or for the answer to a statement, in ms. */
export const SILENCE_MS_MAX = 15_000

/** The error after {@link SILENCE_MS_MAX}. */
export function silence(): GomqError {
  return new GomqError('TIMEOUT', `the database gave no answer within ${SILENCE_MS_MAX} ms`)
}

/** Runs statements that only read, and rejects with {@link silence}. The libraries have no timeout by default. */
export function withTimeout(run: Run): Run {
  return async <Row>(statement: Statement) => {
    const running = run<Row>(statement)
    if (await endsWithin(running, SILENCE_MS_MAX)) return running
    throw silence()
  }
}

/** Resolves after `ms`, or as soon as `signal` aborts. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', end)
      resolve()
    }
    const timer = setTimeout(end, ms)
    if (signal?.aborted) end()
    else signal?.addEventListener('abort', end)
  })
}

/** Whether `work` ends within `ms`, in either way, and before `signal` aborts. */
export async function endsWithin(work: Promise<unknown>, ms: number, signal?: AbortSignal): Promise<boolean> {
  const over = new AbortController()
  const end = () => over.abort()
  let hasEnded = false
  void work
    .catch(() => {})
    .then(() => (hasEnded = true))
    .then(end)
  signal?.addEventListener('abort', end)
  if (!signal?.aborted) await pause(ms, over.signal)
  signal?.removeEventListener('abort', end)
  return hasEnded
}
