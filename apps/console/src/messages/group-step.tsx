import { type FailedAttempt, type MessageInGroup, tenantHoldText } from '@gomq/api'
import { isOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { Change } from '../parts/change.js'
import { alikeAttempts, countText, momentText, pageUrl, redriveConfirmation, redrivenText, spanText } from '../words.js'

/** The state of a message in one group, what happens next, and the buttons that change it. */
export function GroupStep(props: {
  readonly group: MessageInGroup
  readonly offset: number
  /** Whether the message has left its topic. */
  readonly isGone: boolean
}): JSX.Element {
  const { offset, isGone } = props
  const { group, state, attempts, since, dueAt, clientId, mayChange, failures = [] } = props.group
  const input = { name: group, offsets: [offset] }
  const nowMs = brokerNowMs()
  const link = <a href={pageUrl('groups', group)}>{group}</a>
  if (props.group.isUndeliverable)
    return (
      <li class="w">
        {link} will no longer get it.
        <Attempts failures={failures} />
      </li>
    )
  switch (state) {
    case 'done':
      return (
        <li>
          {link} is done with it{isGone && failures.length === 0 && ', unless it expired or was removed first'}.
          <Attempts failures={failures} />
        </li>
      )
    case 'cancelled':
      return (
        <li class="w">
          {since != null && <time>{momentText(since, nowMs)}</time>}
          {link} does not retry it: it was cancelled.
          <Attempts failures={failures} />
        </li>
      )
    case 'unknown':
      return <li class="w">{link} finished or cancelled it; the broker no longer knows which.</li>
    case 'missed':
      return <li class="f">{link} missed it: a policy removed it before it was delivered.</li>
    case 'passedOver':
      return (
        <li class="w">
          {link} skipped it: the group started after it, or a seek went past it.
          <p class="dim">To deliver everything from this message on, seek to offset {offset}.</p>
        </li>
      )
    case 'inWork':
      return (
        <li class="w">
          {since != null && <time>{momentText(since, nowMs)}</time>}
          {link} is processing it{clientId != null && ` at ${clientId}`}
          {since != null && ` for ${spanText((nowMs - since) / 1000)}`}
          {attempts != null && `, attempt ${attempts}`}.
          <Attempts failures={failures} />
        </li>
      )
    case 'waiting':
      return (
        <li class={attempts === 0 ? 'w' : 'f'}>
          {link} {attempts === 0 ? 'has postponed it until' : 'has failed, and retries at'}{' '}
          {momentText(dueAt ?? nowMs, nowMs)}.
          <Attempts failures={failures} last={props.group} />
          {mayChange && (
            <div class="buttons">
              <Change
                isMain
                label="Retry now"
                confirmation="Retry it now?"
                operation="retryNow"
                input={input}
                done={() => `${group} retries it.`}
              />
              <Change
                label="Cancel"
                confirmation="Never retry it?"
                operation="cancelRetries"
                input={input}
                done={() => `${group} does not retry it.`}
              />
            </div>
          )}
        </li>
      )
    case 'dead':
      return (
        <li class="f">
          {since != null && <time>{momentText(since, nowMs)}</time>}
          {link} made it a dead letter
          {attempts != null && ` after ${attempts === 1 ? 'one attempt' : `${countText(attempts)} attempts`}`}
          .
          <Attempts failures={failures} last={props.group} />
          {props.group.isDiscarded ? (
            <p>It cannot be redriven: its dead letter was discarded, or a seek has dropped it.</p>
          ) : mayChange ? (
            <div class="buttons">
              <Change
                isMain
                label="Redrive"
                confirmation={{ dryRun: redriveConfirmation }}
                operation="redrive"
                input={input}
                done={redrivenText}
              />
            </div>
          ) : (
            <p class="dim">A user who may administer the topics of {group} can redrive it.</p>
          )}
        </li>
      )
    default:
      return (
        <li class="w">
          {link} has not {state === 'returned' ? 'finished' : 'reached'} it yet
          {waitReasonText(props.group)}.
          <Attempts failures={failures} />
          {mayChange && (
            <div class="buttons">
              <Change
                label="Cancel"
                confirmation={`Never deliver it to ${group}?`}
                operation="cancelRetries"
                input={input}
                done={({ cancelled }) =>
                  cancelled > 0 ? `${group} does not get it.` : `${group} has already started it.`
                }
              />
            </div>
          )}
        </li>
      )
  }
}

/** Why a message has not been delivered yet, as the end of a sentence. Empty: the group has not reached it. */
export function waitReasonText(group: MessageInGroup): string {
  const { tenant, isPaused, pausedUntil, members, waitsFor, waitsForJob } = group
  const [owner, consumer] = isOfQueue(group.group) ? ['queue', 'worker'] : ['group', 'consumer']
  const hold = tenant && tenantHoldText(tenant, (at) => momentText(at, brokerNowMs()))
  const reasons = [
    (isPaused || pausedUntil) && `: the ${owner} is paused`,
    hold && `: tenant ${tenant.name} ${hold}`,
    members === 0 && `: no ${consumer} is connected`,
  ]
  return [
    waitsFor !== undefined && `, as message ${waitsFor} has the same key`,
    waitsForJob && (waitsForJob === 'name' ? ', as another job has the same unique name' : ', as a child was retried'),
    reasons.find(Boolean),
  ]
    .filter(Boolean)
    .join('')
}

/**
 * Failed attempts with their errors.
 * @param last  holds the newest error, which is shown too unless it is already the last one in `failures`
 */
function Attempts(props: {
  readonly failures: readonly FailedAttempt[]
  readonly last?: Pick<MessageInGroup, 'error'>
}): JSX.Element {
  const { failures, last } = props
  const error = last?.error
  const isKnown = error == null || error.startsWith(failures.at(-1)?.error ?? '\0')
  return (
    <>
      {alikeAttempts(failures).map(({ first, last: to, at, clientId, error: each, details }) => (
        <div key={`${first} ${at}`} class="attempt">
          <time>{momentText(at, brokerNowMs())}</time>
          {first === to ? `Attempt ${first}` : `Attempts ${first} to ${to}`} failed
          {clientId !== null && ` at ${clientId}`}: <q>{each}</q>
          {(details?.stack || details?.causes) && (
            <details>
              <summary>Stack</summary>
              <pre>{[details.stack, details.causes && `Caused by: ${details.causes}`].filter(Boolean).join('\n')}</pre>
            </details>
          )}
        </div>
      ))}
      {!isKnown && (
        <p class="attempt">
          <q>{error}</q>
        </p>
      )}
    </>
  )
}
