import type { ComponentChildren, JSX } from 'preact'
import type { Polled } from '../poll.js'
import type { RequestError } from '../request-error.js'

/**
 * Shows an answer when it has arrived, or the reason why there is none. The last answer stays while the broker cannot
 * be reached, and goes when its subject is removed.
 */
export function Loaded<Answer>(props: {
  readonly from: Polled<Answer>
  readonly children: (answer: Answer) => ComponentChildren
}): JSX.Element {
  const { answer, error } = props.from
  return (
    <>
      <Failure error={error} isCalm={error?.isFinal} />
      {answer !== undefined ? props.children(answer) : error === undefined && <p class="dim">Loading…</p>}
    </>
  )
}

/** Shows why a request has failed. A missing permission is not styled as an error, because it needs no fix. */
export function Failure(props: {
  readonly error: RequestError | undefined
  readonly isCalm?: boolean | undefined
}): JSX.Element | null {
  const { error, isCalm = error?.isForbidden } = props
  if (error === undefined) return null
  return (
    <p class={isCalm ? 'dim' : 'bad'} role="alert">
      {error.message}
    </p>
  )
}
