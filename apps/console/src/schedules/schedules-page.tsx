import type { ScheduleDetails } from '@gomq/api'
import { BLOCKED_DUE_MS, isOfQueue, queueOf, type ScheduleSettings } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { FoundMessages } from '../messages/found-messages.js'
import { MessageLink } from '../messages/message-link.js'
import { Change } from '../parts/change.js'
import { Field } from '../parts/fields.js'
import { useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Moment } from '../parts/moment.js'
import { Paged } from '../parts/paged.js'
import { Table } from '../parts/table.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { useDebounced } from '../use-debounced.js'
import { exactSpanText, groupUrl } from '../words.js'
import { LastRuns } from './last-runs.js'
import { EditSchedule, ScheduleForm } from './schedule-form.js'

/** The schedules and the delayed messages. */
export function SchedulesPage({ query }: { readonly query: Readonly<Record<string, string>> }): JSX.Element {
  const [typed, setTyped] = useState(query['contains'] ?? '')
  const contains = useDebounced(typed.trim()) || undefined
  const [opened, setOpened] = useState<string>()
  const [addButton, closeAdd] = useFormButton('New schedule')
  const { mayPublish } = usePermissions()
  return (
    <>
      <header>
        <Heading title="Schedules" />
        {mayPublish && <div class="buttons">{addButton}</div>}
      </header>
      {closeAdd && <ScheduleForm onDone={closeAdd} />}
      {opened !== undefined && <EditSchedule key={opened} name={opened} onDone={() => setOpened(undefined)} />}
      <div class="fields">
        <Field label="Filter schedules" value={typed} placeholder="part of a name" onText={setTyped} />
      </div>
      <Paged key={contains} list="listSchedules" input={{ contains }}>
        {(schedules) => (
          <Table
            label="Schedules"
            entries={schedules}
            keyOf={({ name }) => name}
            empty={contains ? 'Nothing matches.' : 'There are no schedules.'}
            columns={[
              {
                head: 'Schedule',
                cell: ({ name }) => (
                  <button type="button" class="plain" aria-label={`Open: ${name}`} onClick={() => setOpened(name)}>
                    {name}
                  </button>
                ),
              },
              {
                head: 'To',
                cell: ({ topic }) => (
                  <span class="name">
                    {isOfQueue(topic) ? <a href={groupUrl(topic)}>{queueOf(topic)}</a> : <code>{topic}</code>}
                  </span>
                ),
              },
              { head: 'When', cell: (schedule) => <When schedule={schedule} /> },
              {
                head: 'Next',
                cell: ({ nextRunAt, isPaused }) =>
                  nextRunAt !== null ? <Moment at={nextRunAt} /> : isPaused ? 'paused' : 'ended',
              },
              { head: 'Last runs', cell: (schedule) => <LastRuns schedule={schedule} /> },
              {
                head: '',
                cell: (schedule) => schedule.mayChange && <Buttons schedule={schedule} />,
              },
            ]}
          />
        )}
      </Paged>
      <Delayed />
    </>
  )
}

/** Number of messages in the list of those that are due next. */
const NEXT_MAX = 10

/** The delayed messages that are due next, and below them all, the one that was stored last first. */
function Delayed(): JSX.Element {
  const next = usePolled(call('getNextDelayed', {}), 5000).answer?.items.slice(0, NEXT_MAX) ?? []
  return (
    <>
      {next.length > 0 && <h2>Due next</h2>}
      <Table
        label="Due next"
        entries={next}
        keyOf={({ offset }) => offset}
        columns={[
          { head: 'Message', cell: (message) => <MessageLink message={message} /> },
          {
            head: 'Due',
            cell: ({ deliverAt }) => (deliverAt === BLOCKED_DUE_MS ? 'waits for jobs' : <Moment at={deliverAt} />),
          },
        ]}
      />
      <h2>Delayed messages</h2>
      <FoundMessages query={{ delayed: true }} empty="There are no delayed messages." hasTopics everyMs={5000} />
    </>
  )
}

function When({ schedule }: { readonly schedule: ScheduleDetails }): JSX.Element {
  const { warning, pin } = schedule
  return (
    <>
      {timesText(schedule)}
      {warning && ` (${warning})`}
      {pin && (
        <p class="dim">
          <b>Pinned</b>
          {pin.by && ` by ${pin.by}`}, <Moment at={pin.at} />: its {pin.parts.join(', ')}.
        </p>
      )}
    </>
  )
}

function timesText({ cron, timeZone, everyMs, spreadMs }: ScheduleSettings): string {
  const times = cron === null ? `every ${exactSpanText((everyMs ?? 0) / 1000)}` : `${cron} ${timeZone ?? ''}`
  return spreadMs ? `${times}, spread over ${exactSpanText(spreadMs / 1000)}` : times
}

function Buttons(props: { readonly schedule: ScheduleDetails }): JSX.Element {
  const { name, isPaused, pin } = props.schedule
  const button = (
    label: string,
    confirmation: string,
    operation: `${'run' | 'pause' | 'resume' | 'delete'}Schedule`,
    done: string,
  ) => (
    <Change
      label={label}
      about={name}
      confirmation={confirmation}
      operation={operation}
      input={{ name }}
      done={() => done}
    />
  )
  return (
    <div class="buttons">
      {button('Run now', 'Run this schedule now?', 'runSchedule', `${name} has run.`)}
      {isPaused
        ? button('Resume', 'Resume with the next run?', 'resumeSchedule', `${name} is resumed.`)
        : button('Pause', 'Skip all runs from now on?', 'pauseSchedule', `${name} is paused.`)}
      {pin && (
        <Change
          label="Unpin"
          about={name}
          confirmation={`Return to ${timesText(pin.unpinned)}, and to all else that was declared last?`}
          operation="editSchedule"
          input={{ name, unpin: true }}
          done={() => `${name} is unpinned.`}
        />
      )}
      {button('Delete', `Delete ${name}? Its published messages stay.`, 'deleteSchedule', `${name} is deleted.`)}
    </div>
  )
}
