import type { JSX } from 'preact'
import { keepFocus } from './place.js'
import { oldestAnswerMs } from './poll.js'
import { useShared } from './use-shared.js'
import { UserState } from './user-state.js'
import { momentText } from './words.js'

const SHOWN_MS = 10_000
const notice = new UserState('')
let timer: ReturnType<typeof setTimeout> | undefined

/** Shows a short text about a finished action, on every page. Screen readers read it aloud. */
export function showNotice(text: string): void {
  clearTimeout(timer)
  timer = setTimeout(() => notice.set(''), SHOWN_MS)
  notice.set(text)
  keepFocus()
}

/** The place where {@link showNotice} shows its text. */
export function Notice(): JSX.Element {
  const text = useShared(notice)
  return (
    <p class="notice" role="status">
      {text}
    </p>
  )
}

/** Says that the page shows out-of-date answers. The style sheet greys them out while this is shown. */
export function OldNotice(): JSX.Element | null {
  const timeMs = useShared(oldestAnswerMs)
  return Number.isFinite(timeMs) ? (
    <p class="old warn" role="alert">
      These numbers are out of date. Last update: {momentText(timeMs, Date.now())}. The page keeps trying.
    </p>
  ) : null
}
