import type { AnswerOf, JobInfo, StepInfo } from '@gomq/api'
import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { Change } from '../parts/change.js'
import { type Column, Table } from '../parts/table.js'
import { usePolled } from '../poll.js'
import { countText, momentText, pageUrl } from '../words.js'
import { millisText, ROW_TEXT_MAX, ROWS_MAX } from './job-words.js'

/** Most children of a call that its row links to. The list of the job's children has all. */
const LINKS_MAX = 3

/** One page of the named steps of a job. */
export interface StepsPage extends AnswerOf<'getJobSteps'> {
  readonly skip: number
  turnTo(skip: number): void
}

/** Polls a page of steps. It is empty until the first answer, and after a failure, which the job's page reports. */
export function useSteps(id: string): StepsPage {
  const [skip, turnTo] = useState(0)
  const { answer } = usePolled(call('getJobSteps', { id, skip, limit: ROWS_MAX, valueLength: ROW_TEXT_MAX }))
  // A retry from a step may have discarded the whole page.
  if (skip > 0 && answer?.steps.length === 0) turnTo(0)
  return { steps: [], total: 0, ...answer, skip, turnTo }
}

/** The named steps, calls and sleeps of a job. Shows nothing if there are none. */
export function NamedSteps(props: { readonly job: JobInfo; readonly page: StepsPage }): JSX.Element | null {
  const { job, page } = props
  const { steps, total, skip, turnTo } = page
  if (total === 0) return null
  const nowMs = brokerNowMs()
  const retry: Column<StepInfo> = {
    head: '',
    cell: ({ name }) => (
      <Change
        label="Retry from here"
        about={name}
        confirmation="Discard this step and all later ones, and retry? They run again."
        operation="retryJob"
        input={{ id: job.id, fromStep: name }}
        done={() => 'The job is retried from that step.'}
      />
    ),
  }
  const lastSkip = ROWS_MAX * Math.floor((total - 1) / ROWS_MAX)
  const turns = {
    'First page': 0,
    'Previous page': skip - ROWS_MAX,
    'Next page': skip + ROWS_MAX,
    'Last page': lastSkip,
  }
  return (
    <>
      <h2>Steps</h2>
      <Table
        label="Steps"
        isCompact
        entries={steps}
        keyOf={({ name }) => name}
        columns={[
          { head: 'Step', cell: ({ name }) => name },
          { head: 'Started', cell: ({ startedAt }) => momentText(startedAt, nowMs) },
          {
            head: 'Duration',
            isNumber: true,
            cell: ({ kind, durationMs }) => (kind === 'call' ? '–' : millisText(durationMs)),
          },
          { head: 'Result', isLong: true, isWide: true, cell: outcomeOf },
          ...(job.state === 'dead' && job.mayChange ? [retry] : []),
        ]}
      />
      {lastSkip > 0 && (
        <p class="buttons">
          {Object.entries(turns).map(([label, to]) => (
            <button
              key={label}
              type="button"
              disabled={to === skip || to < 0 || to > lastSkip}
              onClick={() => turnTo(to)}
            >
              {label}
            </button>
          ))}
          <span class="dim">
            {countText(skip + 1)} to {countText(skip + steps.length)} of {countText(total)}
          </span>
        </p>
      )}
    </>
  )
}

function outcomeOf({ kind, result, resultLength, error, children }: StepInfo): ComponentChildren {
  if (kind === 'sleep') return <span class="dim">sleep</span>
  if (kind === 'call')
    return (
      <>
        <span class="dim">call</span>
        {children.slice(0, LINKS_MAX).map((id) => (
          <>
            {' '}
            <a href={pageUrl('jobs', id)}>{id}</a>
          </>
        ))}
        {children.length > LINKS_MAX && ` and ${countText(children.length - LINKS_MAX)} more`}{' '}
        {error !== null && <q>{error}</q>}
      </>
    )
  if (error !== null) return <q>{error}</q>
  return result === null ? '–' : <code>{resultLength === undefined ? JSON.stringify(result) : `${result}…`}</code>
}
