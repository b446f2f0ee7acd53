import { attemptsOf, type JobInfo, leftOutText } from '@gomq/api'
import { timeText } from '../../output/format.js'

/** Each attempt of a job, with its worker, its log lines and its error. */
export function* attemptLines(job: JobInfo): Generator<string> {
  for (const each of attemptsOf(job)) {
    const { attempt, worker, startedAt, finishedAt, error, details, logs, hasSuspended } = each
    if (each.isLeftOut) yield `  (${leftOutText(each)})`
    const head = `  attempt ${attempt}`
    if ((startedAt ?? worker) !== null)
      yield `${head} started${startedAt === null ? '' : ` ${timeText(startedAt)}`}${worker ? `: ${worker}` : ''}`
    for (const { at, text } of logs) yield `${head} logged ${timeText(at)}: ${text}`
    if (finishedAt === null) continue
    yield error === null
      ? `${head} ${hasSuspended ? 'suspended' : 'finished'} ${timeText(finishedAt)}`
      : `${head} failed ${timeText(finishedAt)}: ${error}`
    for (const call of details?.stack?.split('\n') ?? []) if (call && call !== error) yield `    ${call.trim()}`
    for (const cause of details?.causes?.split('\n') ?? []) yield `    caused by ${cause}`
  }
}
