import type { JobInfo } from '@gomq/api'
import { countText, spanText } from '../words.js'

/** The state of a job. */
export type JobState = JobInfo['state']

/** The names of the states, as headings. */
export const STATE_LABELS: Readonly<Record<JobState, string>> = {
  delayed: 'Delayed',
  blocked: 'Blocked',
  queued: 'Queued',
  inWork: 'Running',
  retrying: 'Retrying',
  done: 'Done',
  dead: 'Dead',
  cancelled: 'Cancelled',
}

/** A state within a sentence: `running`. */
export function stateText(state: JobState): string {
  return STATE_LABELS[state].toLowerCase()
}

/** `1 job`, `12 dead jobs`, `2 running jobs`. */
export function jobsText(count: number, state?: JobState): string {
  const noun = count === 1 ? 'job' : 'jobs'
  const words = state === undefined ? [noun] : [stateText(state), noun]
  return `${countText(count)} ${words.join(' ')}`
}

/** A time that may be short: `120 ms`, `8.6s`, `5m 1s`. */
export function millisText(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`
  return ms < 10_000 ? `${(ms / 1000).toFixed(1)}s` : spanText(ms / 1000)
}

/** What a job does or waits for, to follow the name of its state: `for 12s`, `due in 5m`. Empty: nothing to add. */
export function timingText(job: JobInfo, nowMs: number): string {
  const { state, at, durationMs, blockingChildren: count } = job
  if (state === 'blocked') return count ? `by ${count === 1 ? 'one child' : `${countText(count)} children`}` : ''
  if (state === 'inWork') return durationMs == null ? '' : `for ${millisText(durationMs)}`
  if (at === null || state === 'queued') return ''
  if (state === 'delayed' || state === 'retrying') return `due in ${spanText((at - nowMs) / 1000)}`
  return `${spanText((nowMs - at) / 1000)} ago${durationMs == null ? '' : `, took ${millisText(durationMs)}`}`
}

/** Number of characters of a value, a result or a progress that a row shows. */
export const ROW_TEXT_MAX = 100

/** The beginning of a value, on one line. */
export function beginningOf(value: unknown): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '')
  return text.length < ROW_TEXT_MAX ? text : `${text.slice(0, ROW_TEXT_MAX)}…`
}

/** Number of jobs on a page of a list. */
export const ROWS_MAX = 25

/** The states whose wait "run now" ends. */
export const RUN_STATES: readonly JobState[] = ['delayed', 'retrying']
