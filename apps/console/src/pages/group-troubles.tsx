import type { GroupInfo } from '@gomq/protocol/api/internal'
import type { JSX } from 'preact'
import { messagesText, momentText, troubleOf } from '../words.js'

/** What is wrong with a group or a queue. */
export function GroupTroubles({ group }: { readonly group: GroupInfo }): JSX.Element {
  const { pausedUntil, missed, missedAt } = group
  const trouble = troubleOf(group, Date.now())
  return (
    <>
      {trouble !== undefined && <p class="bad">The group {trouble}.</p>}
      {pausedUntil !== undefined && <p>A consumer has paused it until {momentText(pausedUntil, Date.now())}.</p>}
      {missed !== undefined && (
        <p class="bad">
          The group has missed {messagesText(missed)} that a policy removed before delivery, most recently at{' '}
          {momentText(missedAt!, Date.now())}.
        </p>
      )}
    </>
  )
}
