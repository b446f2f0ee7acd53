import { attemptsOf, type JobInfo, type MessageHistory } from '@gomq/api'
import { isJobEnd, jobErrorText } from '@gomq/protocol'
import type { ComponentChildren, JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { waitReasonText } from '../messages/group-step.js'
import { publisherText } from '../messages/message-history.js'
import { ReaderSteps } from '../messages/reader-steps.js'
import { Moment } from '../parts/moment.js'
import { countText, momentText } from '../words.js'
import { AttemptStep } from './attempt-step.js'
import { Progress } from './job-table.js'
import { millisText } from './job-words.js'

/**
 * The life of a job up to its present state, and what other readers of its topic did with its message.
 * @param props.history  undefined: it has not arrived, or the user may not read the topic
 */
export function JobSteps(props: { readonly job: JobInfo; readonly history: MessageHistory | undefined }): JSX.Element {
  const { job, history } = props
  const { state, addedAt, at, attempt, error, failures = [], durationMs, cancelledBy, completedBy } = job
  const own = history?.groups.find(({ group }) => group === job.group)
  const due = at === null ? '' : momentText(at, brokerNowMs())
  const took = durationMs == null ? '' : millisText(durationMs)
  const done =
    completedBy === undefined
      ? `Done${took && ` in ${took}`}`
      : `Completed by hand${completedBy ? `, by ${completedBy}` : ''}`
  const now: Readonly<Record<JobInfo['state'], ComponentChildren>> = {
    delayed: `${attempt > 0 ? 'Postponed' : 'Delayed'} until ${due}.`,
    blocked: job.wait?.willFail
      ? 'A child has failed. Unless that is retried, this job fails when the others have finished.'
      : job.wait?.heldBy
        ? 'Waits until a failed child is retried or removed.'
        : 'Waits until all its children have finished.',
    queued: job.wait ? 'Queued.' : `Waits for a worker${own ? waitReasonText(own) : ''}.`,
    inWork: `Running${took && ` for ${took}`}.`,
    retrying: `Attempt ${countText(attempt + 1)} is due at ${due}.`,
    done: `${done}.${job.code === null ? '' : ' Its result is not stored.'}`,
    dead:
      attempt === 0
        ? 'Dead without an attempt.'
        : `Dead after ${attempt === 1 ? 'one attempt' : `${countText(attempt)} attempts`}.`,
    cancelled: `Cancelled${cancelledBy ? ` by ${cancelledBy}` : ''}.${job.isStopping ? ' Its handler is still running.' : ''}`,
  }
  return (
    <ol>
      <li>
        {addedAt !== undefined && <Moment at={addedAt} />}
        Enqueued{history && publisherText(history)}.
      </li>
      {attemptsOf(job).map((each, index, all) => (
        <AttemptStep
          key={index}
          attempt={each}
          isResumed={
            each.attempt === 1 && all.findLast(({ isLeftOut }, at) => at < index && !isLeftOut)?.hasSuspended === true
          }
          isLast={index === all.length - 1}
        />
      ))}
      <li class={state === 'dead' ? 'f' : state === 'done' ? undefined : 'w'}>
        {at !== null && isJobEnd(state) && <Moment at={at} />}
        {now[state]}
        {state !== 'done' && <Progress value={job.lastProgress} />}
        {error !== null && error !== failures.at(-1)?.error && (
          <p class="attempt">
            <q>{jobErrorText(job)}</q>
          </p>
        )}
      </li>
      {history && <ReaderSteps history={{ ...history, groups: history.groups.filter((one) => one !== own) }} />}
    </ol>
  )
}
