import type { JSX } from 'preact'
import { useId, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { sentenceOf } from '../words.js'
import { type Body, bodyOf, type Draft, draftOf } from './value-draft.js'

const TYPES = { json: 'JSON', text: 'Text', bytes: 'Bytes in base64' } as const

const TAGS = 'A date is {"$date": "2027-03-01T09:00:00Z"}, and bytes are {"$bytes": "AQI="}.'

/**
 * The fields that edit a value, and that value; undefined while it is invalid. An unedited value keeps its bytes.
 * @param stored  undefined: it starts as an empty object
 */
export function useValueField(stored: Body | undefined): [JSX.Element, Body | undefined] {
  const [first] = useState((): Draft => (stored ? draftOf(stored) : { type: 'json', text: '{}' }))
  const [{ type, text }, setDraft] = useState(first)
  const isEdited = type !== first.type || text !== first.text
  const body = useMemo(() => (stored && !isEdited ? stored : bodyOf({ type, text })), [type, text])
  const [id, area] = [useId(), useRef<HTMLTextAreaElement>(null)]
  useLayoutEffect(() => area.current!.focus(), [])
  const isBad = body instanceof Error
  const field = (
    <>
      <label class="whole">
        Payload
        <textarea
          ref={area}
          rows={Math.min(16, 3 + first.text.split('\n', 16).length)}
          spellcheck={false}
          value={text}
          aria-invalid={isBad}
          aria-describedby={id}
          onInput={(event) => setDraft({ type, text: event.currentTarget.value })}
        />
      </label>
      <small id={id} class={isBad ? 'whole bad' : 'whole'}>
        {isBad ? sentenceOf(body.message) : type === 'json' && TAGS}
      </small>
      <label>
        Type
        <select value={type} onChange={(event) => setDraft({ type: event.currentTarget.value as Draft['type'], text })}>
          {Object.entries(TYPES).map(([name, label]) => (
            <option key={name} value={name}>
              {label}
            </option>
          ))}
        </select>
      </label>
    </>
  )
  return [field, isBad ? undefined : body]
}
