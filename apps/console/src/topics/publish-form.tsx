import { PUBLISH_COPY_ENDPOINT, PUBLISH_ENDPOINT } from '@gomq/api'
import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { ask, onceHeader } from '../broker.js'
import { CheckField, Field } from '../fields.js'
import { MessageLink } from '../messages/message-link.js'
import { Failure } from '../parts.js'
import { usePermissions } from '../permissions.js'
import { RequestError } from '../request-error.js'

/**
 * Publishes a test message.
 * @param props.copyOf  offset of a stored message of the topic, which is copied
 */
export function PublishForm(props: { readonly topic: string; readonly copyOf?: number }): JSX.Element | null {
  const { mayPublish } = usePermissions()
  const { copyOf } = props
  const [topic, setTopic] = useState(props.topic)
  const [key, setKey] = useState('')
  const [value, setValue] = useState('')
  const [isJson, setJson] = useState(false)
  const [outcome, setOutcome] = useState<RequestError | { topic: string; offset: number }>()
  const [published, setPublished] = useState(0)
  // The key changes only with the message or after a success. So a second press after a lost answer adds no duplicate.
  const headers = useMemo(onceHeader, [topic, key, value, isJson, published])
  const publish = async () => {
    const target = { topic: topic === props.topic ? topic : topic.trim() }
    const { path } = copyOf === undefined ? PUBLISH_ENDPOINT : PUBLISH_COPY_ENDPOINT
    const json =
      copyOf === undefined
        ? withBody({ ...target, key: key || undefined }, isJson ? value : JSON.stringify(value))
        : JSON.stringify({ ...target, fromTopic: props.topic, fromOffset: copyOf })
    const { offset } = await ask<{ offset: number }>({ method: 'POST', url: path }, { headers, json })
    setPublished((before) => before + 1)
    return { ...target, offset }
  }
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    setOutcome(undefined)
    publish().then(setOutcome, setOutcome)
  }
  if (!mayPublish) return null
  return (
    <details class="publish">
      <summary>Publish a {copyOf === undefined ? 'message' : 'copy'}</summary>
      <form class="fields" onSubmit={submit}>
        <Field label="To the topic" required value={topic} onText={setTopic} />
        {copyOf === undefined && (
          <>
            <Field label="Key" placeholder="none" value={key} onText={setKey} />
            <label class="whole">
              Payload
              <textarea rows={3} value={value} onInput={(event) => setValue(event.currentTarget.value)} />
            </label>
            <CheckField label="As a JSON value, not as text" isChecked={isJson} onChange={setJson} />
          </>
        )}
        <button type="submit" class="main">
          Publish
        </button>
      </form>
      {outcome instanceof RequestError ? (
        <Failure error={outcome} />
      ) : (
        <p role="status">
          {outcome ? (
            <>
              Published as <MessageLink message={outcome} />.
            </>
          ) : (
            'Every consumer of the topic gets it.'
          )}
        </p>
      )}
    </details>
  )
}

/**
 * Adds the body as it was typed, because parsing would round long numbers.
 * @throws RequestError  the body is not JSON
 */
function withBody(fields: object, body: string): string {
  try {
    JSON.parse(body)
  } catch (error) {
    throw new RequestError(`The value is not JSON: ${(error as Error).message}.`)
  }
  return `{"body":${body},${JSON.stringify(fields).slice(1)}`
}
