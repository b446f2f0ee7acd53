import type { MessageHistory } from '@gomq/api'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { Change } from '../parts/change.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { EraseButton } from '../topics/erase-messages.js'
import { countText, momentText, pageUrl, SHOWN_MAX } from '../words.js'
import { Preview } from './found-messages.js'
import { historyText, publisherText } from './message-history.js'
import { KeptValue, MessageValue } from './message-value.js'
import { ReaderSteps } from './reader-steps.js'

const GONE = {
  expired: 'It has expired and is not delivered any more.',
  removed: 'A policy or an operator has removed it.',
  erased: 'An operator has erased it.',
  unknown: 'This message is no longer in the log, or never existed.',
}

const DELAY_OUTCOMES = {
  delivered: 'It was delivered after a delay, and has since been removed.',
  cancelled: 'It was delayed, and was cancelled.',
  completed: 'It was delayed, and a caller has completed its job.',
  replaced: 'It was delayed, and a newer message with its id has replaced it.',
  unknown: 'It was delayed and no longer waits. The broker cannot tell whether it was delivered.',
}

/** Why the message is not stored any more; undefined: it is. */
function goneText({ gone, delayOutcome, keptMessage }: MessageHistory): string | undefined {
  if (gone === null) return undefined
  if (keptMessage) return 'A policy has removed it from its topic. Groups that have not finished it still keep it.'
  return gone === 'delivered' ? DELAY_OUTCOMES[delayOutcome ?? 'unknown'] : GONE[gone]
}

/** One message: its state in each group, and what happens next. A job has its own page, which opens instead. */
export function MessagePage({
  topic,
  offset,
}: {
  readonly topic: string
  readonly offset: number
}): JSX.Element | null {
  const history = usePolled(call('getMessageHistory', { topic, offset, valueLength: SHOWN_MAX }))
  const { mayAdminister } = usePermissions(topic)
  const { answer } = history
  const jobId = answer?.job?.id
  useEffect(() => {
    if (jobId !== undefined) location.replace(pageUrl('jobs', jobId))
  }, [jobId])
  if (jobId !== undefined) return null
  return (
    <>
      <Heading title={`Where is message ${offset}?`} />
      <p class="sub">
        <a href={pageUrl('topics', topic)}>{topic}</a>
        {answer?.key != null && (
          <>
            , key <code>{answer.key}</code>
          </>
        )}
        {answer?.gone === null && answer.groups.length > 0 && `: ${historyText(answer.groups)}`}
        {answer?.gone != null && answer.deliveredOffset === null && `: ${goneText(answer)}`}
      </p>
      <Loaded from={history}>
        {(known) => (
          <div class="cols">
            <section>
              <h2>What happened</h2>
              <ol>
                <Published topic={topic} offset={offset} history={known} />
                <ReaderSteps history={known} />
                {known.groups.length + known.subscriptions.length === 0 && known.gone === null && !isWaiting(known) && (
                  <li class="w">This topic has no consumer group or durable subscription that you can see.</li>
                )}
              </ol>
            </section>
            <section>
              <h2>Message</h2>
              {isWaiting(known) ? (
                <Beginning offset={offset} />
              ) : known.keptMessage ? (
                <KeptValue topic={topic} message={known.keptMessage} />
              ) : known.gone === null || known.gone === 'removed' ? (
                <MessageValue topic={topic} offset={offset} />
              ) : known.deliveredOffset !== null ? (
                <MessageValue topic={topic} offset={known.deliveredOffset} />
              ) : (
                <p class="dim">It cannot be shown any more.</p>
              )}
              {mayAdminister && known.gone === null && (
                <div class="buttons">
                  <EraseButton query={{ filter: topic, offsets: [offset] }} />
                </div>
              )}
            </section>
          </div>
        )}
      </Loaded>
    </>
  )
}

function isWaiting({ deliverAt }: MessageHistory): boolean {
  return deliverAt !== null
}

/** The preview of a delayed message's value. */
function Beginning({ offset }: { readonly offset: number }): JSX.Element {
  const found = usePolled(call('searchMessages', { offset }), 0)
  return (
    <Loaded from={found}>
      {({ items: [message] }) => <pre>{message === undefined ? '' : <Preview message={message} />}</pre>}
    </Loaded>
  )
}

function Published(props: {
  readonly topic: string
  readonly offset: number
  readonly history: MessageHistory
}): JSX.Element {
  const { topic, offset } = props
  const { storedAt, gone, deliverAt, deliveredOffset, expiresAt, mayChange } = props.history
  return (
    <li class={gone === null || deliveredOffset !== null ? undefined : 'w'}>
      {storedAt !== null && <time>{momentText(storedAt, brokerNowMs())}</time>}
      Published{publisherText(props.history)}.
      {deliveredOffset !== null ? (
        <p>
          It was delayed, and delivered as message{' '}
          <a href={pageUrl('messages', topic, deliveredOffset)}>{countText(deliveredOffset)}</a>.
        </p>
      ) : (
        gone !== null && <p class="dim">{goneText(props.history)}</p>
      )}
      {deliverAt !== null && (
        <>
          <p>It is delayed: consumers get it at {momentText(deliverAt, brokerNowMs())}.</p>
          {mayChange && (
            <div class="buttons">
              <Change
                label="Deliver now"
                confirmation="Deliver it now?"
                operation="deliverDelayed"
                input={{ topic, offset }}
                done={() => 'It is delivered.'}
              />
              <Change
                label="Cancel"
                confirmation="Never deliver it?"
                operation="cancelDelayed"
                input={{ topic, offset }}
                done={() => 'It is cancelled.'}
              />
            </div>
          )}
        </>
      )}
      {gone === null && expiresAt !== null && <p class="dim">It expires {momentText(expiresAt, brokerNowMs())}.</p>}
    </li>
  )
}
