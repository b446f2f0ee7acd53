import type { GroupInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { Mark } from '../mark.js'
import { usePolled } from '../poll.js'
import { messagesText, momentText } from '../words.js'

/** What is wrong with a group, by the rules of the broker. */
export function GroupAlerts({ group }: { readonly group: GroupInfo }): JSX.Element {
  const { name, pausedUntil, missed, missedAt, missedQos0 } = group
  const storeQos0 = group.storeQos0 || group.qos0TtlMs !== undefined
  const troubles = usePolled(call('getTroubles', { group: name })).answer?.troubles ?? []
  return (
    <>
      {troubles.length > 0 && (
        <p class="bad">
          <Mark level="bad" /> {troubles.map(({ text }) => text).join(' ')}
        </p>
      )}
      {pausedUntil !== undefined && <p>A consumer has paused it until {momentText(pausedUntil, brokerNowMs())}.</p>}
      {missedQos0 !== undefined && (
        <p class={storeQos0 ? 'dim' : 'warn'}>
          The group has missed {messagesText(missedQos0)} with QoS 0.
          {!storeQos0 && ' To get such messages, turn on "Store QoS 0" in its settings.'}
        </p>
      )}
      {missed !== undefined && !troubles.some(({ kind }) => kind === 'missed') && (
        <p class="bad">
          The group has missed {messagesText(missed)} that the broker removed before delivery, most recently at{' '}
          {momentText(missedAt!, brokerNowMs())}.
        </p>
      )}
    </>
  )
}
