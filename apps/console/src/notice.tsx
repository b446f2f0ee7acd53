import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { oldestAnswerMs } from './poll.js'
import { useShared } from './use-shared.js'
import { momentText } from './words.js'

const SHOWN_MS = 10_000
let show = (_text: string) => {}

/** Shows a short text about a finished action, on every page. Screen readers read it aloud. */
export function tell(text: string): void {
  show(text)
}

/** The place where {@link tell} shows its text. */
export function Notice(): JSX.Element {
  const [text, setText] = useState('')
  useEffect(() => {
    show = setText
  }, [])
  useEffect(() => {
    const timer = setTimeout(() => setText(''), SHOWN_MS)
    return () => clearTimeout(timer)
  }, [text])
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
