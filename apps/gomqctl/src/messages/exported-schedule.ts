import type { GomqClient, QueueOptions, ScheduleOptions } from '@gomq/client'
import type { Schedule } from '@gomq/engine'
import {
  hasNextRun,
  isOfQueue,
  type JobDefaults,
  jobTraitsOf,
  laneOf,
  qosOf,
  queueOf,
  splitJobDefaults,
  topicOf,
  ttlMsOf,
} from '@gomq/protocol'
import { type ExportedContent, exportedContent, importedContent } from './exported-message.js'
import { type StoredRecord, storedRecordsOf } from './stored-records.js'

/** A schedule in the form that `log export` writes, as the field `schedule` of a line. */
export interface ExportedSchedule extends ExportedContent {
  readonly name: string
  /** They describe the runs that are still to come. */
  readonly settings: ScheduleOptions
  readonly isPaused: boolean
  readonly topic: string
  readonly qos: 1 | 2
  readonly ttlMs?: number
  /** What its producer has given to its jobs. */
  readonly jobDefaults?: JobDefaults
}

/** Undefined for a schedule that has ended. */
export function exportedSchedule(schedule: Schedule): ExportedSchedule | undefined {
  if (!hasNextRun({ ...schedule, isPaused: false })) return undefined
  const { name, settings, isPaused, message, nextMs, runCount = 0, jobDefaults } = schedule
  const { everyMs, maxRuns, spreadMs } = settings
  // `nextMs` includes the spread, which the import would add again.
  const startsAtNext = spreadMs === undefined && (everyMs !== null || settings.startAt !== undefined)
  const startAt = startsAtNext ? nextMs : (settings.startAt ?? null)
  const remaining = { ...settings, startAt, maxRuns: maxRuns === undefined ? null : maxRuns - runCount }
  const [record] = storedRecordsOf(message)
  return {
    name,
    settings: Object.fromEntries(Object.entries(remaining).filter(([, value]) => value !== null)),
    isPaused,
    topic: topicOf(message),
    qos: qosOf(message) as 1 | 2,
    ...(ttlMsOf(message) > 0 && { ttlMs: ttlMsOf(message) }),
    ...(jobDefaults && { jobDefaults: splitJobDefaults(jobDefaults).defaults }),
    ...exportedContent(record as StoredRecord),
  }
}

/** The schedule in a line of an export; undefined if the line has something else. */
export function scheduleIn(line: string): ExportedSchedule | undefined {
  return line.startsWith('{"schedule":') ? JSON.parse(line).schedule : undefined
}

/** Creates a schedule, which the broker must not have yet. */
export async function importSchedule(mq: GomqClient, schedule: ExportedSchedule): Promise<void> {
  const { name, settings, isPaused, topic, qos, ttlMs } = schedule
  const { value, ...content } = importedContent(schedule)
  const options = { ...content, ...(ttlMs !== undefined && { ttlMs }) }
  if (isOfQueue(topic)) {
    const queue = queueOf(laneOf(topic))!
    const when = { ...settings, skipWhileOpen: settings.skipWhileOpen !== undefined }
    const { keepMs, ...defaults } = schedule.jobDefaults ?? {}
    const own = { ...defaults, ...(keepMs !== undefined && { keep: { done: { ms: keepMs } } }) }
    await mq
      .queue(queue, own as QueueOptions)
      .schedule(name.slice(`${queue}#`.length), when, value, { ...jobTraitsOf(topic), ...options })
  } else await mq.schedule(name, settings, topic, value, { qos, ...options })
  if (isPaused) await mq.schedules.pause(name)
}
