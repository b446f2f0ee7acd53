import { PUBLISH_COPY_ENDPOINT, PUBLISH_ENDPOINT } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { ask } from '../broker.js'
import { MessageLink } from '../messages/message-link.js'
import { CheckField, Field, PayloadField } from '../parts/fields.js'
import { Form } from '../parts/form.js'
import { Submit } from '../parts/submit.js'
import { usePermissions } from '../permissions.js'
import { RequestError } from '../request-error.js'

/**
 * Publishes a message.
 * @param props.topic  empty: the user types one
 * @param props.copyOf  offset of a stored message of the topic, which is copied
 */
export function PublishForm(props: {
  readonly topic: string
  readonly copyOf?: number
  readonly onDone?: () => void
}): JSX.Element | null {
  const { copyOf } = props
  // A copy often goes to another topic.
  const { mayPublish } = usePermissions(copyOf === undefined ? props.topic || undefined : undefined)
  const [topic, setTopic] = useState(props.topic)
  const [key, setKey] = useState('')
  const [value, setValue] = useState('')
  const [isJson, setJson] = useState(false)
  const [retain, setRetain] = useState(false)
  const [published, setPublished] = useState<{ topic: string; offset: number }>()
  const publish = async (headers: Record<string, string>) => {
    setPublished(undefined)
    const { path } = copyOf === undefined ? PUBLISH_ENDPOINT : PUBLISH_COPY_ENDPOINT
    const json =
      copyOf === undefined
        ? withBody({ topic, key: key || undefined, retain }, isJson ? value : JSON.stringify(value))
        : JSON.stringify({ topic, fromTopic: props.topic, fromOffset: copyOf })
    const { offset } = await ask<{ offset: number }>({ method: 'POST', url: path }, { headers, json })
    setPublished({ topic, offset })
    props.onDone?.()
  }
  if (!mayPublish) return null
  return (
    <details class="publish">
      <summary>Publish a {copyOf === undefined ? 'message' : 'copy'}</summary>
      <Form class="fields">
        <Field label="To the topic" name="topic" required value={topic} onText={setTopic} />
        {copyOf === undefined && (
          <>
            <Field label="Key" name="key" placeholder="none" value={key} onText={setKey} />
            <PayloadField label="Payload" name="body" rows={3} value={value} onText={setValue} />
            <CheckField label="As a JSON value, not as text" isChecked={isJson} onChange={setJson} />
            <CheckField label="Retain it for new subscribers" isChecked={retain} onChange={setRetain} />
          </>
        )}
        <Submit label="Publish" send={publish} />
      </Form>
      <p role="status">
        {published ? (
          <>
            Published as <MessageLink message={published} />.{' '}
          </>
        ) : (
          'Every consumer of the topic gets it. '
        )}
        {retain &&
          `It ${(isJson ? value.trim() === '""' : value === '') ? 'is empty, so it removes' : 'replaces'} the topic's retained message.`}
      </p>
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
    throw new RequestError(`The value is not JSON: ${(error as Error).message}.`, 0, 'body')
  }
  return `{"body":${body},${JSON.stringify(fields).slice(1)}`
}
