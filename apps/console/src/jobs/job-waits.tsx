import { isDueWait, type JobWaitInfo, type QueueWaitInfo } from '@gomq/protocol/api/internal'
import type { JSX } from 'preact'
import { momentText, pageUrl, spanText } from '../words.js'
import { jobsText } from './job-words.js'

/** Why the open jobs of a queue wait, and what to do about those that should run by now. */
export function QueueWaits({
  waits = [],
}: {
  readonly waits: readonly QueueWaitInfo[] | undefined
}): JSX.Element | null {
  if (waits.length === 0) return null
  return (
    <section class="card waits" aria-label="Why jobs wait">
      {waits.map((wait, at) => {
        const { reason, count, isExact, job, text } = wait
        const [are, waitFor, oldest] = count === 1 ? ['is', 'waits for', 'This job'] : ['are', 'wait for', 'The oldest']
        const sentence = `${isExact ? '' : 'About '}${jobsText(count)} ${reason === 'running' ? `${are} running` : `${waitFor} ${text}`}.`
        return (
          <div key={job ?? at}>
            {isDueWait(wait) ? <strong>{sentence}</strong> : sentence}{' '}
            {job === undefined ? oldest : <a href={pageUrl('jobs', job)}>{oldest}</a>} {ageText(wait)}
            {(at === 0 || isDueWait(wait)) && <Advice wait={wait} />}
          </div>
        )
      })}
    </section>
  )
}

/** The same for one job. A running job waits for nothing. */
export function JobWait({ wait }: { readonly wait: JobWaitInfo | undefined }): JSX.Element | null {
  if (wait === undefined || wait.reason === 'running') return null
  return (
    <section class="card" aria-label="Why it waits">
      <strong>It waits for {wait.text}.</strong> It {ageText(wait)}
      <Advice wait={wait} />
    </section>
  )
}

function ageText({ reason, since, until }: JobWaitInfo): string {
  const nowMs = Date.now()
  const end = until === undefined ? '' : `, and waits until ${momentText(until, nowMs)}`
  return `has ${reason === 'running' ? 'run' : 'waited'} for ${spanText((nowMs - since) / 1000)}${end}.`
}

function Advice({ wait: { advice, heldBy } }: { readonly wait: JobWaitInfo }): JSX.Element {
  return (
    <p class="dim">
      {advice} {heldBy !== undefined && <a href={pageUrl('jobs', heldBy)}>Open the blocking job</a>}
    </p>
  )
}
