import type { JSX } from 'preact'
import type { Level } from './level.js'

/** Each level has a shape of its own, so that it does not depend on colour. */
const SHAPES: Readonly<Record<Level, string>> = {
  bad: 'M5 1h6l4 4v6l-4 4H5l-4-4V5zM7 4v5h2V4zM7 10.5v2h2v-2z',
  warn: 'M8 1l8 14H0zM7.2 6v4.5h1.6V6zM7.2 11.6v1.6h1.6v-1.6z',
  ok: 'M2 8.5l1.4-1.4 3 3 6.2-6.2L14 5.3l-7.6 7.6z',
  idle: 'M4 7h8v2H4z',
}

/** A status as a shape, with a word unless the text beside it says the same. */
export function Mark({ level, label }: { readonly level: Level; readonly label?: string }): JSX.Element {
  return (
    <span class={`mark ${level}${label ? ' pill' : ''}`}>
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={SHAPES[level]} />
      </svg>
      {label}
    </span>
  )
}
