import { type CheckedInputOf, refuse, type ScheduleDetails } from '@gomq/api'
import type { Schedule } from '@gomq/engine'
import { type AnsweredSchedule, mayChangeSchedule, maySeeSchedule, noSuchSchedule, scheduleGuard } from '@gomq/engine'
import {
  completeGroupSettings,
  groupOfQueue,
  hasNextRun,
  ignoredChange,
  JOB_TRAIT_NAMES,
  jobTopicOf,
  jobTraitsOf,
  laneOf,
  NO_PRODUCER,
  queueOf,
  SCHEDULE_PARTS,
  scheduleOfQueue,
  topicOf,
  withZeroForNone,
} from '@gomq/protocol'
import type { Broker } from '../../broker.js'
import { readCron } from '../calendar/read-cron.js'
import { authorOf } from './given-by.js'
import { ignoredSettingsWarning } from './groups/unapplied-warning.js'
import type { Handlers } from './handler.js'
import { answerPage, nameOf } from './listing-page.js'
import { LongWork } from './long-work.js'
import { messageJson } from './messages/message-json.js'
import { checkPublisher, parsePublish, toBatch } from './messages/publish-request.js'
import { storedRecords } from './messages/stored-records.js'
import type { Requester } from './requester.js'
import { editedMessage, editedParts, editedSettings } from './schedule-edit.js'
import { storedChange } from './stored-change.js'

/** The operations on schedules. */
export function scheduleHandlers(
  broker: Broker,
  messageBytesMax: number,
): Pick<Handlers, 'listSchedules' | 'checkCron' | `${'set' | 'edit' | 'delete' | 'pause' | 'resume' | 'run'}Schedule`> {
  const change =
    (action: 'pause' | 'resume' | 'run' | 'remove'): Handlers['runSchedule'] =>
    async ({ name }, { requester, memory }) => {
      await passedRuns(broker)
      const { answer } = await storedChange(
        broker,
        memory,
        (schedule: Schedule) => ({ answer: scheduleJson(broker, schedule, requester) }),
        ({ schedules }, nowMs, reply) => schedules[action](name, scheduleGuard(requester, name), nowMs, reply),
      )
      return answer
    }
  return {
    listSchedules: ({ name, queue, contains = '', message, after, limit }, { requester, hold }) =>
      answerPage(limit, hold, nameOf, async (countMax) => {
        const isVisible = (schedule: Schedule) => maySeeSchedule(requester, schedule)
        if (name !== undefined) {
          const one = scheduleOf(broker, queue === undefined ? name : scheduleOfQueue(queue, name), isVisible)
          const json = listedJson(broker, one, requester)
          if (!message || !requester.mayRead(json.topic)) return [json]
          return [{ ...json, message: { ...messageJson(one.message, storedRecords(one.message), 0), offset: -1 } }]
        }
        const [work, text] = [new LongWork(), contains.toLowerCase()]
        const found: ScheduleDetails[] = []
        for (const each of broker.listing.schedules(queue && `${queue}#`, after)) {
          if (each.name.toLowerCase().includes(text) && isVisible(each)) found.push(listedJson(broker, each, requester))
          if (found.length === countMax) break
          if (work.isPauseDue) await work.pause()
        }
        return found
      }),

    checkCron: ({ cron, timeZone = null }) => readCron(cron, timeZone, false),

    setSchedule: async ({ pin: isPinning, settings: given, ifExists, ...input }, caller) => {
      const { requester, memory, warn } = caller
      if (given && input.queue === undefined) refuse('only a queue takes settings; give queue in place of topic')
      const queueSettings = given && withZeroForNone(given)
      const pin = isPinning ? { parts: SCHEDULE_PARTS, by: authorOf(caller) } : undefined
      const { name, cron, timeZone, everyMs, spreadMs, missed, skipWhileOpen, version, ...rest } =
        withQueueResolved(input)
      const { startAt, endAt, maxRuns, ...content } = rest
      const settings = { cron, timeZone, everyMs, spreadMs, missed, skipWhileOpen, version, startAt, endAt, maxRuns }
      const publish = parsePublish({ body: ifExists === 'merge' ? '' : null, ...content }, messageBytesMax)
      checkPublisher(requester, publish, broker.users)
      const group = laneOf(publish.topic)
      if (queueSettings) completeGroupSettings(group, queueSettings)
      if (input.queue !== undefined)
        await broker.command(({ groups }, nowMs) => groups.useQueue(group, queueSettings ?? {}, requester, nowMs))
      await passedRuns(broker)
      const message = toBatch(publish, NO_PRODUCER, broker.nowMs(), messageBytesMax)
      const outcomeOf = (schedule: AnsweredSchedule) => {
        const { changes } = schedule
        const json = { ...scheduleJson(broker, schedule, requester), ...(changes && { changes }) }
        const ignored = ignoredChange(version ?? 0, json.version)
        return { answer: ignored === undefined ? json : { ...json, isIgnored: true as const, warning: ignored } }
      }
      const guard = scheduleGuard(requester, name)
      const wanted = () => {
        const known = broker.listing.schedule(name)
        if (known === undefined || ifExists === undefined || ifExists === 'replace') return { settings, message }
        guard(topicOf(known.message), known.user)
        if (ifExists === 'refuse') refuse('a schedule has this name already; edit it, or choose another name', 'name')
        // A change without a pin counts as a declaration, so it must not take over the pinned values.
        const old = (pin === undefined && known.pin?.declared) || known
        const { topic } = withQueueResolved({
          ...(input.queue && jobTraitsOf(topicOf(old.message))),
          ...givenOf(input),
        })
        const { version: _, ...times } = settings
        return {
          settings: { ...editedSettings(old, { name, ...times }), version },
          message: editedMessage(old, { ...content, topic }, { broker, requester, messageBytesMax }),
        }
      }
      const { answer } = await storedChange(broker, memory, outcomeOf, ({ schedules }, nowMs, reply) =>
        schedules.put({ name, ...wanted(), queueSettings, user: requester.user, pin }, undefined, guard, nowMs, reply),
      )
      const ignored =
        queueSettings && ignoredSettingsWarning(broker.listing.settingsWithHistoryOf(group), queueSettings)
      if (ignored) warn?.(ignored)
      return answer
    },

    editSchedule: async (edit, caller) => {
      const [{ name }, { requester, memory }] = [edit, caller]
      const pin = { parts: editedParts(edit), by: authorOf(caller) }
      if (edit.unpin && pin.parts.length > 0) refuse('unpin cannot come with a change; send two requests')
      const guard = scheduleGuard(requester, name)
      await passedRuns(broker)
      // An edit drops only what it names.
      const outcomeOf = ({ dropped: _, ...schedule }: AnsweredSchedule) => ({
        answer: scheduleJson(broker, schedule, requester),
      })
      const { answer } = await storedChange(broker, memory, outcomeOf, ({ schedules }, nowMs, reply) => {
        if (edit.unpin) return schedules.unpin(name, guard, nowMs, reply)
        const known = scheduleOf(broker, name)
        guard(topicOf(known.message), known.user)
        const message = editedMessage(known, edit, { broker, requester, messageBytesMax })
        schedules.put({ name, settings: editedSettings(known, edit), message, pin }, undefined, guard, nowMs, reply)
      })
      return answer
    },

    deleteSchedule: change('remove'),
    pauseSchedule: change('pause'),
    resumeSchedule: change('resume'),
    runSchedule: change('run'),
  }
}

/** Gives the schedule of a queue the name, topic and group that `queue.schedule()` gives it. */
function withQueueResolved(input: Omit<CheckedInputOf<'setSchedule'>, 'settings'>) {
  const { queue, kind, priority, tenant, maxAttempts, maxInterruptions, attemptTimeoutMs, retry, ...change } = input
  const traits = { kind, priority, tenant, maxAttempts, maxInterruptions, attemptTimeoutMs, retry }
  if (queue === undefined) {
    if (change.topic === undefined) refuse('the field topic is missing; give it, or queue')
    const trait = JOB_TRAIT_NAMES.find((name) => traits[name] !== undefined)
    return trait === undefined ? change : refuse(`only jobs have ${trait}; give queue in place of topic`)
  }
  if (change.topic !== undefined) refuse('give queue or topic, not both')
  const group = groupOfQueue(queue)
  const skipWhileOpen = change.skipWhileOpen === queue ? group : change.skipWhileOpen
  return { ...change, name: scheduleOfQueue(queue, change.name), topic: jobTopicOf(group, traits), skipWhileOpen }
}

/** The fields that are not undefined. */
function givenOf<Fields extends object>(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Fields
}

/** Settles when the runs over which a test has moved the clock have come; at once with a real clock. */
function passedRuns(broker: Broker): Promise<unknown> {
  return new Promise((resolve, reject) => {
    broker.command(({ schedules }, nowMs) => schedules.afterPassedRuns(nowMs, resolve)).catch(reject)
  })
}

/** @throws GomqError NO_SUCH_SCHEDULE  no schedule has this name, or the schedule is not visible */
function scheduleOf(broker: Broker, name: string, isVisible: (schedule: Schedule) => boolean = () => true): Schedule {
  const schedule = broker.listing.schedule(name)
  if (schedule !== undefined && isVisible(schedule)) return schedule
  throw noSuchSchedule(name)
}

function listedJson(broker: Broker, schedule: Schedule, requester: Requester): ScheduleDetails {
  return { ...scheduleJson(broker, schedule, requester), lastRuns: lastRunsOf(broker, schedule, requester) }
}

/** Only lists have them: the answer to a change is stored before its own run is among them. */
function lastRunsOf(broker: Broker, { name, message }: Schedule, requester: Requester) {
  const seesJobs = requester.maySee(topicOf(message))
  return broker.listing.scheduleRuns(name).map(({ dueMs, outcome, endedMs, offset, jobId, skipReason }) => ({
    dueAt: dueMs,
    outcome,
    ...(skipReason && { skipReason }),
    endedAt: endedMs && Math.floor(endedMs),
    offset,
    jobId: (seesJobs && jobId) || null,
  }))
}

function scheduleJson(broker: Broker, schedule: AnsweredSchedule, requester: Requester): ScheduleDetails {
  const { name, message, settings, isPaused, nextMs, publishedMs, offset, runCount, pin } = schedule
  const nextRunAt = hasNextRun(schedule) ? nextMs : null
  const queue = queueOf(topicOf(message))
  return {
    name,
    topic: topicOf(message),
    ...(queue !== undefined && { queue }),
    ...settings,
    isPaused,
    nextRunAt,
    ...(runCount !== undefined && { runCount }),
    lastRunAt: publishedMs,
    lastOffset: offset,
    warning: broker.listing.scheduleWarning(schedule),
    ...(pin && {
      pin: {
        parts: pin.parts,
        by: requester.mayManage([topicOf(message)]) ? pin.by : null,
        at: Math.floor(pin.atMs),
        unpinned: { ...pin.declared.settings, version: settings.version },
      },
    }),
    mayChange: mayChangeSchedule(requester, topicOf(message), schedule.user),
  }
}
