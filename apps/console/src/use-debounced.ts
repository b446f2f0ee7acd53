import { useEffect, useState } from 'preact/hooks'

/** Pause after the last typed character before a list changes. */
const TYPING_MS = 300

/** The text as it was at the last pause in typing. */
export function useDebounced(typed: string): string {
  const [text, setText] = useState(typed)
  useEffect(() => {
    const timer = setTimeout(() => setText(typed), TYPING_MS)
    return () => clearTimeout(timer)
  }, [typed])
  return text
}
