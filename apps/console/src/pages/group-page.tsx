import type { GroupInfo } from '@gomq/protocol/api/internal'
import { isOfQueue } from '@gomq/protocol/internal'
import type { ComponentChildren, JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { call } from '../broker.js'
import { Change, Heading, Loaded, Moment, Paged, Table } from '../parts.js'
import { usePolled } from '../poll.js'
import { countText, messagesText, momentText, pageUrl, spanText, troubleOf } from '../words.js'
import { CLIENT, topicsText } from './columns.js'
import { DeadMessages } from './dead-messages.js'
import { GroupHistory } from './group-history.js'
import type { GroupSettings } from './group-settings.js'
import { GroupTenants } from './group-tenants.js'
import { MessageLink } from './message-link.js'
import { MoveGroup } from './move-group.js'

/** One consumer group: its consumers, its failed messages with their errors, and the buttons that change it. */
export function GroupPage({ name }: { readonly name: string }): JSX.Element {
  const groups = usePolled(call('listGroups', { name }))
  return (
    <>
      <Heading title={name} />
      <Loaded from={groups}>
        {({ items: [group] }) =>
          group !== undefined && (
            <>
              <About group={group} onDone={groups.refresh} />
              <GroupHistory name={name} />
              {group.tenants && <GroupTenants group={group} />}
              {group.dead > 0 && <DeadMessages group={group} onDone={groups.refresh} />}
              {group.waiting > 0 && <Waiting group={group} onDone={groups.refresh} />}
              {group.inWork > 0 && <InWork name={name} />}
              <Consumers group={group} />
              <LateSettings group={group} onDone={groups.refresh} />
            </>
          )
        }
      </Loaded>
    </>
  )
}

/** Loads the form only here, so that the first page of the console stays small. */
function LateSettings(props: Parameters<typeof GroupSettings>[0]): JSX.Element | null {
  const [loaded, setLoaded] = useState<{ readonly GroupSettings: typeof GroupSettings } | 'failed'>()
  useEffect(() => void import('./group-settings.js').then(setLoaded, () => setLoaded('failed')), [])
  if (loaded === 'failed') return <p class="bad">The settings could not be loaded. Reload the page.</p>
  return loaded === undefined ? null : <loaded.GroupSettings {...props} />
}

function About({ group, onDone }: { readonly group: GroupInfo; readonly onDone: () => void }): JSX.Element {
  const isPaused = group.isPaused || group.pausedUntil !== undefined
  const { name, filters, lag, lagSec, isLagExact, inWork, waiting, mayChange } = group
  const lagText = `${isLagExact ? '' : 'up to '}${messagesText(lag)}`
  const isQueue = isOfQueue(name)
  const trouble = troubleOf(group, Date.now())
  return (
    <>
      <p class="sub">
        <code>{topicsText(filters)}</code>: {lag === 0 ? 'no lag' : `a lag of ${lagText}`}
        {lag > 0 && `, the oldest ${spanText(lagSec)} old`}
        {inWork > 0 && `; ${countText(inWork)} in progress`}
        {waiting > 0 && `; ${messagesText(waiting)} ${waiting === 1 ? 'waits' : 'wait'} for a retry`}.{' '}
        {trouble !== undefined && <span class="bad">The group {trouble}.</span>}
      </p>
      {group.pausedUntil !== undefined && (
        <p>A consumer has paused the group until {momentText(group.pausedUntil, Date.now())}.</p>
      )}
      {group.missed !== undefined && (
        <p class="bad">
          The group has missed {messagesText(group.missed)} that a policy removed before delivery, most recently at{' '}
          {momentText(group.missedAt!, Date.now())}.
        </p>
      )}
      {mayChange ? (
        <div class="buttons">
          <Change
            label={isPaused ? 'Resume' : 'Pause'}
            question={
              isPaused
                ? `Resume, with a lag of ${lagText}?`
                : `Stop delivering messages? Consumers finish the ${messagesText(inWork)} that they have. The remaining work waits: ${lagText}.`
            }
            operation="setGroup"
            input={{ name, isPaused: !isPaused }}
            done={() => `${name} ${isPaused ? 'is resumed' : 'is paused'}.`}
            onDone={onDone}
          />
          {!isQueue && <MoveGroup group={group} onDone={onDone} />}
          <Change
            label="Purge"
            question={{
              dryRun: ({ purged, isExact }) =>
                `Drop every message that is unfinished when you confirm? Now that is ${isExact ? '' : 'up to '}${messagesText(purged)}. Dead letters stay.`,
            }}
            operation="purgeGroup"
            input={{ name }}
            done={({ purged, isExact }) => `Purged: ${isExact ? '' : 'up to '}${messagesText(purged)}.`}
            onDone={onDone}
          />
          <Change
            label="Delete"
            question={
              isQueue
                ? `Delete ${name}, with all its jobs and schedules?`
                : `Delete ${name}, with its position, all its retries and all its dead letters? The messages stay in their topics.`
            }
            operation="deleteGroup"
            input={{ name }}
            done={() => `${name} is deleted.`}
            onDone={() => location.assign(pageUrl('groups'))}
          />
        </div>
      ) : (
        <p class="dim">You may look at this group, and not change it.</p>
      )}
    </>
  )
}

function Waiting({ group, onDone }: { readonly group: GroupInfo; readonly onDone: () => void }): JSX.Element {
  const { name, mayChange } = group
  const retry = (
    refresh: () => void,
    label: string,
    question: string,
    offsets?: readonly number[],
  ): ComponentChildren =>
    mayChange && (
      <Change
        label={label}
        {...(offsets?.length === 1 && { about: offsets[0]! })}
        question={question}
        operation="retryNow"
        input={{ name, offsets }}
        done={({ retried }) => `${messagesText(retried)} ${retried === 1 ? 'is' : 'are'} retried.`}
        onDone={() => {
          refresh()
          onDone()
        }}
      />
    )
  return (
    <>
      <h2>Waiting for a retry</h2>
      <Paged list="listWaiting" input={{ name }}>
        {(messages, refresh) => (
          <>
            {group.waiting > 1 && retry(refresh, `Retry all ${countText(group.waiting)} now`, 'Retry all of them now?')}
            <Table
              label="Messages that wait for a retry"
              entries={messages}
              keyOf={({ offset }) => offset}
              empty="No message waits for a retry."
              columns={[
                { head: 'Message', cell: (message) => <MessageLink message={message} /> },
                { head: 'Error', cell: ({ error }) => error ?? <span class="dim">not known any more</span> },
                { head: 'Attempts', isNumber: true, cell: ({ attempts }) => attempts },
                { head: 'Next', cell: ({ dueAt }) => <Moment at={dueAt} /> },
                { head: '', cell: ({ offset }) => retry(refresh, 'Retry now', 'Retry this message now?', [offset]) },
              ]}
            />
          </>
        )}
      </Paged>
    </>
  )
}

function InWork({ name }: { readonly name: string }): JSX.Element {
  return (
    <>
      <h2>In progress</h2>
      <Paged list="listInProgress" input={{ name }}>
        {(messages) => (
          <Table
            label="Messages in progress"
            entries={messages}
            keyOf={({ offset }) => offset}
            empty="No consumer has a message."
            columns={[
              { head: 'Message', cell: (message) => <MessageLink message={message} /> },
              { head: 'Consumer', cell: ({ clientId }) => clientId ?? '–' },
              { head: 'For', isNumber: true, cell: ({ since }) => spanText((Date.now() - since) / 1000) },
              { head: 'Attempt', isNumber: true, cell: ({ attempt }) => attempt },
            ]}
          />
        )}
      </Paged>
    </>
  )
}

function Consumers({ group }: { readonly group: GroupInfo }): JSX.Element {
  const { members, memberList = [] } = group
  return (
    <>
      <h2>Consumers</h2>
      {memberList.length === 0 && (
        <p class="dim">
          {members === 0 ? 'No consumer is connected.' : `Connected: ${countText(members)}. None of them is yours.`}
        </p>
      )}
      <Table
        label="Consumers"
        entries={memberList}
        keyOf={({ remote, clientId }) => `${remote} ${clientId}`}
        columns={[
          CLIENT,
          { head: 'Address', cell: ({ remote }) => <code>{remote}</code> },
          { head: 'In progress', isNumber: true, cell: ({ inWork }) => countText(inWork) },
        ]}
      />
    </>
  )
}
