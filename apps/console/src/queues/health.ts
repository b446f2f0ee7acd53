import type { JobWaitInfo, QueueInfo, QueueWaitInfo, Trouble, Troubles } from '@gomq/api'
import { isDueWait } from '@gomq/protocol'
import { jobsText } from '../jobs/job-words.js'
import type { Level } from '../level.js'
import { spanText } from '../words.js'

/** How a queue is doing. */
export interface Health {
  readonly level: Level
  readonly label: 'Stuck' | 'Failing' | 'Behind' | 'Alert' | 'Paused' | 'Waiting' | 'Dead jobs' | 'Healthy' | 'Idle'
  /** Empty: there is nothing to explain. */
  readonly reason: string
}

/** What decides the health of a queue, besides its alerts. */
export interface QueueFacts extends Pick<QueueInfo, 'isPaused' | 'waits'> {
  readonly counts: { readonly dead: number }
  readonly recent?: { readonly donePerSec: readonly (number | null)[] } | undefined
}

/** The reasons that do not end by themselves. */
const STUCK: readonly JobWaitInfo['reason'][] = ['disk', 'memory', 'lostWorker', 'noWorker', 'window']
/** A due job that has waited for longer is worth a check, although the broker has no alert for it yet. */
const LONG_WAIT_MS = 60_000

/** The worst that can be said of a queue. What stops jobs ranks above jobs that are dead already. */
export function healthOf(queue: QueueFacts, troubles: readonly Trouble[], nowMs: number): Health {
  const { isPaused, waits = [], counts, recent } = queue
  const because = (level: Level, label: Health['label'], wait: QueueWaitInfo | undefined, otherwise = ''): Health => ({
    level,
    label,
    reason: wait ? waitText(wait) + longRunText(wait, waits, nowMs) : otherwise,
  })
  const waitFor = (reason: JobWaitInfo['reason']) => waits.find((wait) => wait.reason === reason)
  const alertOf = (kind: string) => troubles.find((trouble) => trouble.kind === kind)
  const [stuck, slow] = ['bad', 'warn'].map((level) => waits.find((wait) => levelOf(wait, nowMs) === level))
  const other = troubles.find(({ kind }) => kind !== 'dead')

  if (isPaused) return because('warn', 'Paused', waitFor('pause'), 'No job starts until it is resumed')
  if (stuck) return because('bad', 'Stuck', stuck)
  if (alertOf('failing')) return because('bad', 'Failing', waitFor('retry'), alertOf('failing')!.text)
  if (other?.kind === 'behind') return because('bad', 'Behind', slow, other.text)
  if (other) return because('bad', 'Alert', undefined, other.text)
  if (slow) return because('warn', 'Waiting', slow)
  if (counts.dead > 0) return because('warn', 'Dead jobs', undefined, `${jobsText(counts.dead)} failed permanently`)
  const open = waits.find(isDueWait) ?? waitFor('retry')
  if (open || waitFor('running') || recent?.donePerSec.some(Boolean)) return because('ok', 'Healthy', open)
  return because('idle', 'Idle', waits[0])
}

/** Jobs that wait for a free slot often wait for a handler that hangs. */
function longRunText({ reason }: JobWaitInfo, waits: readonly JobWaitInfo[], nowMs: number): string {
  const runMs = nowMs - (waits.find((wait) => wait.reason === 'running')?.since ?? nowMs)
  return (reason === 'busy' || reason === 'limit') && runMs >= LONG_WAIT_MS
    ? `; a job has run for ${spanText(runMs / 1000)}`
    : ''
}

/** How much attention a wait needs. */
export function levelOf(wait: JobWaitInfo, nowMs: number): Level {
  if (wait.isPlanned) return 'idle'
  if (STUCK.includes(wait.reason)) return 'bad'
  if (wait.reason === 'pause' || (wait.reason === 'children' && wait.heldBy !== undefined)) return 'warn'
  if (isDueWait(wait) && nowMs - wait.since >= LONG_WAIT_MS) return 'warn'
  return wait.reason === 'running' ? 'ok' : 'idle'
}

/** `12 jobs wait for a worker to connect`. */
export function waitText({ reason, count, isExact, text, error }: QueueWaitInfo): string {
  const [are, wait] = count === 1 ? ['is', 'waits'] : ['are', 'wait']
  return `${isExact ? '' : 'About '}${jobsText(count)} ${reason === 'running' ? `${are} running` : `${wait} for ${text}`}${error ? ` after “${error}”` : ''}`
}

/** Whether an operator should look at the queue. */
export function isInTrouble({ level }: Health): boolean {
  return level === 'bad' || level === 'warn'
}

/** Adds the queues whose jobs are held up without an alert so far, so that the overview agrees with its table. */
export function withHeldQueues(
  known: Troubles,
  rows: readonly (Health & Pick<QueueInfo, 'name' | 'group'>)[],
): Troubles {
  const alerted = new Set(known.troubles.map(({ group }) => group))
  const held = rows
    .filter(({ label, group }) => (label === 'Stuck' || label === 'Waiting') && !alerted.has(group))
    .map(({ label, group, name, reason }): Trouble => {
      const kind = label.toLowerCase()
      return {
        kind,
        group,
        subject: 'queue',
        severity: 'warning',
        alert: '',
        text: `The queue ${name} is ${kind}: ${reason}.`,
      }
    })
  return { ...known, troubles: [...known.troubles, ...held], count: known.count + held.length }
}
