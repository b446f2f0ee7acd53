import { type GroupInfo, topicText } from '@gomq/api'
import type { ComponentChildren, JSX } from 'preact'
import { call } from '../broker.js'
import { GroupHistory } from '../charts/group-history.js'
import { brokerNowMs } from '../clock.js'
import { filterIn } from '../jobs/job-filter.js'
import { JobList } from '../jobs/job-list.js'
import { totalOf } from '../jobs/job-total.js'
import { MessageLink } from '../messages/message-link.js'
import { Change } from '../parts/change.js'
import { useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { Moment } from '../parts/moment.js'
import { Paged } from '../parts/paged.js'
import { Table } from '../parts/table.js'
import { usePolled } from '../poll.js'
import { GroupSettings } from '../settings/group-settings.js'
import { countText, messagesText, spanText } from '../words.js'
import { Consumers } from './consumers.js'
import { DeadMessages } from './dead-messages.js'
import { GroupAlerts } from './group-alerts.js'
import { PauseButton, RemovalButtons } from './group-buttons.js'
import { GroupTenants } from './group-tenants.js'
import { MoveGroup } from './move-group.js'

interface GroupProps {
  readonly name: string
  readonly query: Readonly<Record<string, string>>
}

/** One consumer group: its consumers, its failed messages with their errors, and the buttons that change it. */
export function GroupPage({ name, query }: GroupProps): JSX.Element {
  const groups = usePolled(call('listGroups', { name }))
  return (
    <>
      <Heading title={name} />
      <Loaded from={groups}>
        {({ items: [group] }) =>
          group !== undefined && (
            <>
              <About group={group} />
              <GroupHistory name={name} />
              {group.tenants && (
                <>
                  <h2>Tenants</h2>
                  <GroupTenants group={group} />
                </>
              )}
              {group.dead > 0 && <DeadMessages group={group} />}
              {group.waiting > 0 && <Waiting group={group} />}
              {group.inWork > 0 && <InWork name={name} />}
              <Jobs name={name} query={query} />
              <h2>Consumers</h2>
              <Consumers group={group} />
              <h2>Settings</h2>
              <GroupSettings group={group} />
            </>
          )
        }
      </Loaded>
      {groups.answer === undefined && groups.error !== undefined && <Jobs name={name} query={query} />}
    </>
  )
}

/** The jobs that were added to a group, if there are any. They can wait for a group that does not exist. */
function Jobs({ name, query }: GroupProps): JSX.Element | null {
  const { answer } = usePolled(call('countJobs', { group: name }))
  if (answer === undefined || totalOf(answer) === 0) return null
  return (
    <>
      <h2>Jobs</h2>
      <JobList group={name} filter={filterIn(query)} />
    </>
  )
}

function About({ group }: { readonly group: GroupInfo }): JSX.Element {
  const { filters, lag, lagSec, isLagExact, inWork, waiting, mayChange } = group
  const [seekButton, closeSeek] = useFormButton('Seek…')
  return (
    <>
      <p class="sub">
        <code>{filters.map(topicText).join(' ')}</code>:{' '}
        {lag === 0 ? 'no lag' : `a lag of ${isLagExact ? '' : 'up to '}${messagesText(lag)}`}
        {lag > 0 && `, the oldest ${spanText(lagSec)} old`}
        {inWork > 0 && `; ${countText(inWork)} running`}
        {waiting > 0 && `; ${messagesText(waiting)} ${waiting === 1 ? 'waits' : 'wait'} for a retry`}.
      </p>
      {group.isPaused && <p class="warn">The group is paused. Its consumers get no messages until it is resumed.</p>}
      <GroupAlerts group={group} />
      {mayChange ? (
        <div class="buttons">
          <PauseButton group={group} />
          {seekButton}
          <RemovalButtons group={group} />
        </div>
      ) : (
        <p class="dim">You have read-only access to this group.</p>
      )}
      {closeSeek && <MoveGroup name={group.name} onClose={closeSeek} />}
    </>
  )
}

function Waiting({ group }: { readonly group: GroupInfo }): JSX.Element {
  const { name, mayChange } = group
  const retry = (label: string, confirmation: string, offsets?: readonly number[]): ComponentChildren =>
    mayChange && (
      <Change
        label={label}
        {...(offsets?.length === 1 && { about: offsets[0]! })}
        confirmation={confirmation}
        operation="retryNow"
        input={{ name, offsets }}
        done={({ retried }) => `${messagesText(retried)} ${retried === 1 ? 'is' : 'are'} retried.`}
      />
    )
  return (
    <>
      <h2>Waiting for a retry</h2>
      <Paged list="listWaiting" input={{ name }}>
        {(messages) => (
          <>
            {group.waiting > 1 && retry(`Retry all ${countText(group.waiting)} now`, 'Retry all of them now?')}
            <Table
              label="Messages that wait for a retry"
              entries={messages}
              keyOf={({ offset }) => offset}
              empty="No message waits for a retry."
              columns={[
                { head: 'Message', cell: (message) => <MessageLink message={message} /> },
                { head: 'Error', cell: ({ error }) => error ?? <span class="dim">no longer known</span> },
                { head: 'Attempts', isNumber: true, cell: ({ attempts }) => attempts },
                { head: 'Next', cell: ({ dueAt }) => <Moment at={dueAt} /> },
                { head: '', cell: ({ offset }) => retry('Retry now', 'Retry this message now?', [offset]) },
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
      <h2>Running</h2>
      <Paged list="listInProgress" input={{ name }}>
        {(messages) => (
          <Table
            label="Running messages"
            entries={messages}
            keyOf={({ offset }) => offset}
            empty="No consumer has a message."
            columns={[
              { head: 'Message', cell: (message) => <MessageLink message={message} /> },
              { head: 'Consumer', cell: ({ clientId }) => clientId ?? '–' },
              { head: 'For', isNumber: true, cell: ({ since }) => spanText((brokerNowMs() - since) / 1000) },
              { head: 'Attempt', isNumber: true, cell: ({ attempt }) => attempt },
            ]}
          />
        )}
      </Paged>
    </>
  )
}
