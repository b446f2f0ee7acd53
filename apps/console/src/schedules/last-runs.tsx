import { runText, type ScheduleDetails, type ScheduleRunInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { Moment } from '../parts/moment.js'
import { momentText, pageUrl } from '../words.js'

const MARKS: Readonly<Record<ScheduleRunInfo['outcome'], string>> = {
  open: '…',
  done: '✓',
  published: '✓',
  dead: '✕',
  cancelled: '⊘',
  skipped: '–',
}

/** How the last run of a schedule ended, and a mark for each run that the broker remembers, the newest first. */
export function LastRuns({ schedule }: { readonly schedule: ScheduleDetails }): JSX.Element {
  const { topic, lastRunAt, lastRuns = [] } = schedule
  const [last] = lastRuns
  if (last === undefined) return <Moment at={lastRunAt} />
  return (
    <>
      <Moment at={last.dueAt} /> <span class={last.outcome === 'dead' ? 'bad' : 'dim'}>{runText(last)}</span>
      <div class="runs">
        {lastRuns.map((run, at) => {
          const { dueAt, outcome, jobId, offset } = run
          const text = `${momentText(dueAt, brokerNowMs())}: ${runText(run)}`
          const message = outcome === 'published' ? pageUrl('messages', topic, offset!) : undefined
          const url = jobId === null ? message : pageUrl('jobs', jobId)
          const mark = { class: outcome, title: text, 'aria-label': text, children: MARKS[outcome] }
          return url === undefined ? <span key={at} role="img" {...mark} /> : <a key={at} href={url} {...mark} />
        })}
      </div>
    </>
  )
}
