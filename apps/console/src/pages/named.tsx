import { Fragment, type JSX } from 'preact'
import { countText } from '../words.js'

export type Link = readonly [text: string, url: string]

/** A box at the top of the overview that names the first of `count` clients or groups with one trouble. Nothing without any. */
export function Named(props: {
  readonly label: string
  readonly links: readonly Link[]
  readonly count: number
}): JSX.Element | null {
  const { label, links, count } = props
  if (count === 0) return null
  return (
    <p class="sub">
      <span class="warn">{label}:</span>
      {links.map(([text, url], at) => (
        <Fragment key={at}>
          {at === 0 ? ' ' : ', '}
          <a href={url}>{text}</a>
        </Fragment>
      ))}
      {count > links.length && ` and ${countText(count - links.length)} more`}
    </p>
  )
}
