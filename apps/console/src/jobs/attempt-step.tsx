import { type JobAttempt, leftOutText } from '@gomq/api'
import type { JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { Moment } from '../parts/moment.js'
import { TextBlock } from '../parts/text-block.js'
import { countText, momentText, sentenceOf } from '../words.js'
import { millisText } from './job-words.js'

/** One attempt of a job: its worker, its times, its log lines and its error. */
export function AttemptStep(props: {
  readonly attempt: JobAttempt
  /** Whether it goes on after a suspension. */
  readonly isResumed: boolean
  readonly isLast: boolean
}): JSX.Element {
  const { attempt, worker, startedAt, finishedAt, error, details, logs, hasSuspended } = props.attempt
  const took = startedAt === null || finishedAt === null ? '' : ` after ${millisText(finishedAt - startedAt)}`
  const start = props.isResumed ? 'resumed' : 'started'
  return (
    <li class={error === null ? undefined : 'f'}>
      {startedAt !== null && <Moment at={startedAt} />}
      {props.attempt.isLeftOut ? sentenceOf(leftOutText(props.attempt)) : `Attempt ${countText(attempt)} ${start}.`}
      {worker !== null && <p class="dim">Worker: {worker}</p>}
      {logs.length > 0 && (
        <details class="attempt" open={props.isLast}>
          <summary>Log</summary>
          <TextBlock
            text={logs.map(({ at, text }) => `${momentText(at, startedAt ?? brokerNowMs())}  ${text}`).join('\n')}
          />
        </details>
      )}
      {hasSuspended && (
        <div class="attempt">
          <Moment at={finishedAt} />
          Suspended{took}.{attempt > 1 && ' Its attempts count from 1 again.'}
        </div>
      )}
      {error !== null && (
        <div class="attempt">
          <Moment at={finishedAt} />
          Failed{took}: <q>{error}</q>
          {details?.causes?.split('\n').map((cause, at) => (
            <p key={at}>
              Caused by <q>{cause}</q>
            </p>
          ))}
          {details?.stack && (
            <details>
              <summary>Stack</summary>
              <TextBlock text={details.stack} />
            </details>
          )}
        </div>
      )}
    </li>
  )
}
