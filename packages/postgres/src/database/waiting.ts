import { clearTimeout, setTimeout } from '@gomq/protocol/node/internal'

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
