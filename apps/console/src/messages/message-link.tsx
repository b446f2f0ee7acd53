import type { JSX } from 'preact'
import { countText, pageUrl } from '../words.js'

/** The link to a message; only its offset if its topic is not known. */
export function MessageLink(props: {
  readonly message: { readonly topic: string | null; readonly offset: number }
}): JSX.Element {
  const { topic, offset } = props.message
  if (topic === null) return <span>{countText(offset)}</span>
  return (
    <a href={pageUrl('messages', topic, offset)}>
      {topic} {countText(offset)}
    </a>
  )
}
