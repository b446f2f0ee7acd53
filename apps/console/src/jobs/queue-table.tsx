import type { QueueInfo } from '@gomq/protocol/api/internal'
import { JOB_STATES } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { type Column, Table } from '../parts.js'
import { countText, groupUrl } from '../words.js'
import { type JobState, jobsText, STATE_LABELS } from './job-words.js'

/** A table of queues. Each count leads to the list of its jobs. */
export function QueueTable({ queues }: { readonly queues: readonly QueueInfo[] }): JSX.Element {
  return (
    <Table
      label="Queues"
      isCompact
      entries={queues}
      keyOf={({ name }) => name}
      empty="There are no queues yet. A queue is created by its first job or worker."
      columns={[
        {
          head: 'Queue',
          cell: ({ name, group, isPaused }) => (
            <>
              <a href={groupUrl(group)}>{name}</a>
              {isPaused && <span class="warn"> paused</span>}
            </>
          ),
        },
        { head: 'Workers', isNumber: true, cell: ({ workers }) => (workers === 0 ? 'none' : countText(workers)) },
        ...JOB_STATES.map(countColumn),
      ]}
    />
  )
}

function countColumn(state: JobState): Column<QueueInfo> {
  return {
    head: STATE_LABELS[state],
    isNumber: true,
    cell: ({ name, group, counts: { [state]: count } }) =>
      count === 0 ? (
        '0'
      ) : (
        <a
          href={groupUrl(group, { state })}
          class={state === 'dead' ? 'bad' : undefined}
          aria-label={`${jobsText(count, state)} of ${name}`}
        >
          {countText(count)}
        </a>
      ),
  }
}
