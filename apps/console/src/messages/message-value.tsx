import { bytesIn, type MessageJson } from '@gomq/api'
import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { ask, call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { Failure, Loaded } from '../parts/loaded.js'
import { TextBlock } from '../parts/text-block.js'
import { usePolled } from '../poll.js'
import type { RequestError } from '../request-error.js'
import { PublishForm } from '../topics/publish-form.js'
import { type Content, countText, momentText, SHOWN_MAX, valueText } from '../words.js'
import { MessageLink } from './message-link.js'

/** The value of a message with its headers. Only the beginning of a long value is shown. */
export function MessageValue({ topic, offset }: { readonly topic: string; readonly offset: number }): JSX.Element {
  const query = { topic, from: offset, limit: 1 }
  const page = usePolled(call('readMessages', { ...query, valueLength: SHOWN_MAX }), 0)
  return (
    <Loaded from={page}>
      {({ message_list: [message] }) =>
        message?.offset === offset ? (
          <>
            <LongValue
              content={message}
              fileName={`message-${offset}`}
              whole={async () => (await ask(call('readMessages', query))).message_list[0]!}
            />
            <Facts facts={factsOf(message)} />
            <PublishForm topic={topic} copyOf={offset} />
          </>
        ) : (
          <p class="dim">A policy or an operator has removed it.</p>
        )
      }
    </Loaded>
  )
}

/** The same for a message that has left its topic, and that a group still keeps. */
export function KeptValue({ topic, message }: { readonly topic: string; readonly message: MessageJson }): JSX.Element {
  const { offset } = message
  const whole = async () => (await ask(call('getMessageHistory', { topic, offset }))).keptMessage!
  return (
    <>
      <LongValue content={message} fileName={`message-${offset}`} whole={whole} />
      <Facts facts={factsOf(message)} />
    </>
  )
}

/** A value, or its beginning with a button that saves the whole value in a file. */
export function LongValue(props: {
  readonly content: Content
  readonly fileName: string
  readonly whole: () => Promise<Content>
}): JSX.Element {
  const { content, fileName, whole } = props
  const [error, setError] = useState<RequestError>()
  const save = async () => {
    const { value, encoding } = await whole()
    const bytes = encoding === 'base64' ? bytesIn(String(value)) : valueText({ value, encoding })
    const link = document.createElement('a')
    link.href = URL.createObjectURL(new Blob([bytes]))
    link.download = fileName
    link.click()
    URL.revokeObjectURL(link.href)
  }
  const text = valueText(content)
  const shown = text.slice(0, SHOWN_MAX)
  const length = content.length ?? text.length
  return (
    <>
      <TextBlock text={shown} />
      {length > shown.length && (
        <div class="buttons">
          <span>
            {countText(shown.length)} of {countText(length)} characters are shown.
          </span>
          <button type="button" onClick={() => void save().catch(setError)}>
            Save the whole payload
          </button>
          <Failure error={error} />
        </div>
      )}
    </>
  )
}

/** A row of {@link Facts}. */
export type Fact = readonly [name: string, value: ComponentChildren]

function factsOf({ value, length, encoding, headers = {}, retain, timestamp }: MessageJson): Fact[] {
  const [topic, offset] = [headers['dead-topic'], Number(headers['dead-offset'])]
  return [
    [
      'Type',
      encoding === 'base64'
        ? 'bytes, in base64'
        : encoding === 'json' && (typeof value !== 'string' || (length !== undefined && !value.startsWith('"')))
          ? 'a JSON value'
          : 'text',
    ],
    ['Published', momentText(timestamp, brokerNowMs())],
    ['Retained', retain ? 'yes' : 'no'],
    ...(topic !== undefined && offset >= 0
      ? [['Dead letter of', <MessageLink message={{ topic, offset }} />] as const]
      : []),
    ...headerFacts(headers),
  ]
}

/** The headers of a message, without the one that every packed value has. */
export function headerFacts(headers: Readonly<Record<string, string>>): Fact[] {
  return Object.entries(headers).filter(([name, value]) => name !== 'content-type' || value !== 'application/msgpack')
}

/** A table of names and values. */
export function Facts({ facts }: { readonly facts: readonly Fact[] }): JSX.Element {
  return (
    <table>
      <tbody>
        {facts.map(([name, value], at) => (
          // A header may have the same name as another row, so the name cannot be the key.
          <tr key={at}>
            <th scope="row">{name}</th>
            <td>{value}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}
