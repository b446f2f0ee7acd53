import { useEffect, useState } from 'preact/hooks'
import { ask, type Call } from './broker.js'
import { useChangeCount } from './change-count.js'
import { RequestError } from './request-error.js'
import { SharedState } from './shared-state.js'

const INTERVAL_MS = 2000
/** Longest pause between requests to a slow broker. */
const PAUSE_MS_MAX = 15_000
/** Largest share of the broker's time that one repeated request may take. */
const SHARE_MAX = 0.03
/** A repeated request counts as failed after this time. Its answer is still used if it arrives. */
const LATE_MS = 5000

/** The state of a request that is repeated. */
export interface Polled<Answer> {
  /** The newest answer; undefined until the first one arrives. */
  readonly answer: Answer | undefined
  /** Why the last request failed; undefined: it succeeded. */
  readonly error: RequestError | undefined
  /** Whether the answer may be out of date: a later request has failed, or the page was hidden or asleep. */
  readonly isOld: boolean
}

interface State<Answer> {
  readonly url: string
  readonly answer?: Answer
  readonly answeredAtMs?: number
  readonly error?: RequestError | undefined
  readonly isOld?: boolean
}

const oldAnswers = new Set<State<unknown>>()
/** When the oldest out-of-date answer on the page arrived; `Infinity`: all answers are fresh. */
export const oldestAnswerMs: SharedState<number> = new SharedState(Number.POSITIVE_INFINITY)

function reportOldest(): void {
  oldestAnswerMs.set(Math.min(...[...oldAnswers].map(({ answeredAtMs }) => answeredAtMs!)))
}

/**
 * Repeats a GET request while the page is visible, less often if the broker keeps answering slowly. Each change
 * by the user repeats it at once.
 * @param everyMs  shortest time between an answer and the next request; 0: only a change repeats it
 * @param read  gets the answer
 */
export function usePolled<Answer>(
  request: Call<Answer>,
  everyMs: number = INTERVAL_MS,
  read: typeof ask<Answer> = ask,
): Polled<Answer> {
  const { url } = request
  const [kept, setState] = useState<State<Answer>>({ url })
  const changes = useChangeCount()
  useEffect(() => {
    const abort = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    let dueMs = Date.now()
    let tookBeforeMs = 0
    const markOld = (error?: RequestError) =>
      setState((before) => ({ ...(before.url === url && !error?.isFinal && before), url, error, isOld: true }))
    const poll = async () => {
      if (document.hidden)
        return document.addEventListener('visibilitychange', poll, { once: true, signal: abort.signal })
      const beginMs = Date.now()
      let pauseMs = everyMs || INTERVAL_MS
      if (everyMs > 0) {
        if (beginMs - dueMs > LATE_MS) markOld()
        timer = setTimeout(() => markOld(new RequestError('The broker does not answer.')), LATE_MS)
      }
      try {
        const answer = await read({ method: 'GET', url }, { signal: abort.signal })
        setState({ url, answer, answeredAtMs: Date.now() })
        if (everyMs === 0) return
        // One slow answer may be a stall that is over. Only two in a row show that the request is costly.
        const tookMs = Date.now() - beginMs
        pauseMs = Math.max(pauseMs, Math.min(PAUSE_MS_MAX, Math.min(tookMs, tookBeforeMs) / SHARE_MAX))
        tookBeforeMs = tookMs
      } catch (error) {
        if (abort.signal.aborted) return
        markOld(error as RequestError)
        if (everyMs === 0 && (error as RequestError).isFinal) return
      }
      clearTimeout(timer)
      dueMs = Date.now() + pauseMs
      if (!abort.signal.aborted) timer = setTimeout(poll, pauseMs)
    }
    void poll()
    return () => {
      abort.abort()
      clearTimeout(timer)
    }
  }, [url, everyMs, changes])
  const state: State<Answer> = kept.url === url ? kept : { url }
  const { answer, error } = state
  const isOld = state.isOld === true && answer !== undefined
  useEffect(() => {
    if (!isOld) return
    oldAnswers.add(state)
    reportOldest()
    return () => {
      oldAnswers.delete(state)
      reportOldest()
    }
  }, [isOld])
  return { answer, error, isOld }
}
