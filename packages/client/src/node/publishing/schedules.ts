import {
  type Crc32,
  completeScheduleSettings,
  GomqError,
  type GroupSettingsPart,
  hasNextRun,
  ignoredChange,
  isOfQueue,
  jobTraitsOf,
  jsonOf,
  LISTED_SCHEDULES_MAX,
  type ListedSchedule,
  type MissedRuns,
  type Offset,
  PacketType,
  QUEUES_PREFIX,
  SCHEDULE_NAME_BYTES_MAX,
  type SchedrespPacket,
  type ScheduleSettingsPart,
  shown,
  timeOf,
  validateScheduleName,
} from '@gomq/protocol'
import type { BrokerAnswer, BrokerRequest } from '../../session/pending-requests.js'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import { contentOf } from '../jobs/job-details.js'
import * as internal from '../member-keys.js'
import { checkExtraOptions } from '../options/extra-options.js'
import {
  checkOptions,
  integer,
  optionRules,
  optionsObject,
  type RulesOf,
  refuseNames,
  text,
  unchecked,
  warnOnce,
} from '../options/option-rules.js'
import { PUBLISH_RULES, type PublishOptions } from '../options/options.js'
import type { Duration, Time } from '../options/temporal.js'
import { singleBatch } from './single-batch.js'

/** When a schedule runs, and how missed runs are handled. Give either `cron` or `everyMs`. */
export interface ScheduleOptions {
  /**
   * A cron expression with five fields: minute, hour, day of month, month and day of week. `0 2 * * *` means 02:00 each
   * day. Names such as `@daily` also work, and so do six fields with the second first, the expressions of Quartz and
   * AWS, and a prefix such as `CRON_TZ=Europe/Berlin`.
   */
  readonly cron?: string
  /** The time zone of `cron`, such as `Europe/Berlin`; `UTC` by default. Not allowed with `everyMs`. */
  readonly timeZone?: string
  /** Milliseconds from one run to the next, from 1,000 up to 366 days. */
  readonly everyMs?: Duration
  /**
   * How the broker handles runs that were due while no broker could publish them.
   *
   * - `'last'` (default): publishes only the last missed run.
   * - `'all'`: publishes every missed run, up to 1,000.
   * - `'skip'`: publishes no missed run.
   */
  readonly missed?: MissedRuns
  /**
   * The name of a consumer group. A run is skipped while this group has not finished the message of an earlier run.
   */
  readonly skipWhileOpen?: string
  /** The version of this definition; 0 by default. A call with a lower version than the stored one changes nothing. */
  readonly version?: number
  /**
   * No run is due before this time: a `Date`, milliseconds since 1970, or text such as `2027-03-01T09:00:00Z`. With
   * `everyMs` it is the first run, from which the others are counted.
   */
  readonly startAt?: Time | string | undefined
  /** No run is due after this time. */
  readonly endAt?: Time | string | undefined
  /** The schedule ends after this many runs, however often it is set again. Skipped runs and `run` do not count. */
  readonly maxRuns?: number | undefined
  /**
   * Spreads schedules with the same times over this many milliseconds, up to a day. All runs of this schedule come
   * later by one fixed time below it, which follows from the schedule's name.
   */
  readonly spreadMs?: Duration | undefined
}

/** Chooses a page of schedules. */
export interface SchedulePageOptions {
  /** The page begins after this name: `next` of the previous page. */
  readonly after?: string | undefined
  /** The largest number of schedules; 100 by default. */
  readonly limit?: number | undefined
}

/** Some schedules, sorted by name. */
export interface SchedulePage {
  /** The schedules of the page. */
  readonly schedules: Schedule[]
  /** The `after` of the next page. Missing on the last page. */
  readonly next?: string
}

/** Options for the message that a schedule publishes. */
export type ScheduledMessageOptions = Pick<PublishOptions, 'qos' | 'key' | 'headers' | 'ttlMs'>

/** The settings and state of a schedule, as the broker reports them. */
export interface Schedule {
  /** Unique in the broker. */
  readonly name: string
  /** The topic that each run is published to. */
  readonly topic: string
  /** The `kind` of the jobs that it adds to a queue; missing if they have none. */
  readonly kind?: string
  /** The value of these jobs. Only `get`, `list` and `page` have it, if the user may subscribe to the queue. */
  readonly value?: unknown
  /** When the schedule runs, as the broker has stored it. */
  readonly settings: ScheduleOptions
  /** True between `pause` and `resume`. */
  readonly isPaused: boolean
  /** When the next run is due; null while the schedule is paused, and after its end. */
  readonly nextRun: Date | null
  /** The runs that count towards `maxRuns`. Missing if the schedule never had that option. */
  readonly runCount?: number
  /** When the last run was due; null before the first run. */
  readonly lastRun: Date | null
  /** The offset of the last run's message; null before the first run. */
  readonly lastOffset: Offset | null
  /**
   * Says what has no effect: the call of `schedule`, because the stored version is higher; `skipWhileOpen`, because
   * no such group gets the topic; or the schedule, because it ends before its first run. Missing if there is nothing
   * to say. `schedule` also emits it as a process warning.
   */
  readonly warning?: string
}

const TIMES_CALL = 'schedule (second argument)'

// `completeScheduleSettings` checks the values.
const SCHEDULE_RULES: RulesOf<ScheduleOptions> = optionRules<ScheduleOptions>(
  {
    cron: unchecked,
    timeZone: unchecked,
    everyMs: unchecked,
    missed: unchecked,
    skipWhileOpen: unchecked,
    version: unchecked,
    startAt: unchecked,
    endAt: unchecked,
    maxRuns: unchecked,
    spreadMs: unchecked,
  },
  TIMES_CALL,
)

const MESSAGE_RULES: RulesOf<ScheduledMessageOptions> = optionRules<ScheduledMessageOptions>(
  {
    qos: PUBLISH_RULES.qos,
    key: PUBLISH_RULES.key,
    headers: PUBLISH_RULES.headers,
    ttlMs: PUBLISH_RULES.ttlMs,
  },
  'schedule (last argument)',
  Object.keys(PUBLISH_RULES).filter((name) => name !== 'signal' && name !== 'timeoutMs'),
)

const PAGE_RULES: RulesOf<SchedulePageOptions> = optionRules<SchedulePageOptions>(
  { after: text(SCHEDULE_NAME_BYTES_MAX), limit: integer(1, Number.MAX_SAFE_INTEGER) },
  'schedules.page',
)

/** What schedules need from their client. */
export interface SchedulesPort {
  readonly crc32: Crc32
  encode(topic: string, value: unknown, options: PublishOptions, job?: { readonly group: string }): PublishRequest
  ask(request: BrokerRequest): Promise<BrokerAnswer>
}

/** Lists and controls the broker's schedules. Available as `client.schedules`. */
export class Schedules {
  static {
    checkExtraOptions('schedules', Schedules.prototype, {
      get: null,
      list: null,
      pause: null,
      resume: null,
      run: null,
      remove: async (self, name) => {
        const found = await self.get(name)
        if (found === undefined)
          throw new GomqError('NO_SUCH_SCHEDULE', `no schedule has the name ${shown(String(name))}`)
        return found
      },
    })
  }

  readonly #port: SchedulesPort
  /** What the broker's names of a queue's schedules begin with; empty for all schedules. */
  readonly #prefix: string

  /** @ignore */
  constructor(port: SchedulesPort, prefix = '') {
    this.#port = port
    this.#prefix = prefix
  }

  /** The schedules of a queue. No queue has `#` in its name, so their names are apart. @internal */
  [internal.ofQueue](queue: string): Schedules {
    const job = { group: QUEUES_PREFIX + queue }
    const encode: SchedulesPort['encode'] = (topic, value, options) => this.#port.encode(topic, value, options, job)
    return new Schedules({ ...this.#port, encode }, `${queue}#`)
  }

  /** @internal See `GomqClient.schedule`. */
  async [internal.put](
    name: string,
    when: ScheduleOptions,
    topic: string,
    value: unknown,
    given: ScheduledMessageOptions,
    queueSettings?: GroupSettingsPart | null,
  ): Promise<Schedule> {
    const wholeName = this.#wholeName(name)
    refuseNames(TIMES_CALL, optionsObject(when), ['limit'], 'write maxRuns to limit the number of runs')
    const checked = checkOptions(when, SCHEDULE_RULES)
    const msOf = (name: 'startAt' | 'endAt') => (checked[name] == null ? null : timeOf(name, checked[name]))
    // The options may be inherited, or getters of a class.
    const said = Object.fromEntries(Object.keys(SCHEDULE_RULES).map((name) => [name, Reflect.get(checked, name)]))
    const settings: ScheduleSettingsPart = { ...said, startAt: msOf('startAt'), endAt: msOf('endAt') }
    const { version } = completeScheduleSettings(settings)
    const options = checkOptions(given, MESSAGE_RULES)
    refuseNames(
      'schedule',
      options,
      ['dedupeId'],
      'leave it out: each run is published once, and skipWhileOpen keeps runs from piling up',
    )
    const message = singleBatch(this.#port.encode(topic, value, options), this.#port.crc32)
    const schedule = await this.#one({
      type: PacketType.SCHEDULE,
      name: wholeName,
      settings,
      message,
      queueSettings,
    })
    const warning = ignoredChange(version, schedule.settings.version ?? 0) ?? schedule.warning
    if (warning === undefined) return schedule
    warnOnce(`schedule ${name} ${warning}`, `the schedule ${JSON.stringify(name)}: ${warning}`)
    return { ...schedule, warning }
  }

  /** The schedule with this name; undefined if there is none, or the client may not see it. */
  async get(name: string): Promise<Schedule | undefined> {
    try {
      return await this.#request('get', name)
    } catch (error) {
      if (error instanceof GomqError && error.code === 'NO_SUCH_SCHEDULE') return undefined
      throw error
    }
  }

  /** Lists the schedules whose topics the client may read or publish to, sorted by name. */
  list(): Promise<Schedule[]> {
    return Array.fromAsync(this.#after(''))
  }

  /** One page of {@link list}. */
  async page(options: SchedulePageOptions = {}): Promise<SchedulePage> {
    const { after = '', limit = LISTED_SCHEDULES_MAX } = checkOptions(options, PAGE_RULES)
    const schedules: Schedule[] = []
    for await (const schedule of this.#after(after)) {
      if (schedules.length === limit) return { schedules, next: schedules.at(-1)!.name }
      schedules.push(schedule)
    }
    return { schedules }
  }

  /**
   * Pauses a schedule until {@link resume}. Runs that are due during the pause do not count as missed. Like every
   * change, this needs permission to publish to the schedule's topic.
   * @throws GomqError NO_SUCH_SCHEDULE, NOT_AUTHORIZED
   */
  pause(name: string): Promise<Schedule> {
    return this.#request('pause', name)
  }

  /** Resumes a paused schedule, starting with its next future run. @throws GomqError  as {@link pause} */
  resume(name: string): Promise<Schedule> {
    return this.#request('resume', name)
  }

  /**
   * Publishes the message now, even if the schedule is paused; the next run does not change.
   * @throws GomqError  as {@link pause}
   */
  run(name: string): Promise<Schedule> {
    return this.#request('run', name)
  }

  /**
   * Removes a schedule, and resolves with its last state. Messages that it has published are kept.
   * @throws GomqError  as {@link pause}
   */
  remove(name: string): Promise<Schedule> {
    return this.#request('remove', name)
  }

  async #request(action: 'get' | 'pause' | 'resume' | 'run' | 'remove', name: string): Promise<Schedule> {
    return this.#one({ type: PacketType.SCHEDREQ, action, name: this.#wholeName(name) })
  }

  /** The broker's name of a schedule. @throws GomqError INVALID_ARGUMENT */
  #wholeName(name: string): string {
    validateScheduleName(name)
    validateScheduleName(this.#prefix + name)
    return this.#prefix + name
  }

  async *#after(after: string): AsyncGenerator<Schedule> {
    const prefix = this.#prefix
    for (let name = after && this.#wholeName(after); ;) {
      const listed = await this.#ask({ type: PacketType.SCHEDREQ, action: 'list', name, prefix })
      for (const schedule of listed) yield toSchedule(schedule, prefix)
      if (listed.length < LISTED_SCHEDULES_MAX) return
      name = listed.at(-1)!.name
    }
  }

  async #one(request: BrokerRequest): Promise<Schedule> {
    const [schedule] = await this.#ask(request)
    return toSchedule(schedule!, this.#prefix)
  }

  async #ask(request: BrokerRequest): Promise<readonly ListedSchedule[]> {
    return ((await this.#port.ask(request)) as SchedrespPacket).schedules
  }
}

function toSchedule(
  { settings, isPaused, nextMs, publishedMs, offset, message, ...rest }: ListedSchedule,
  prefix: string,
): Schedule {
  const said = Object.entries(settings).filter(([, value]) => value !== null)
  const kind = isOfQueue(rest.topic) ? jobTraitsOf(rest.topic).kind : undefined
  const schedule = {
    ...rest,
    ...(kind !== undefined && { kind }),
    ...(message !== undefined && { value: contentOf(new Uint8Array(message), true).value }),
    name: rest.name.slice(prefix.length),
    settings: Object.fromEntries(said) as ScheduleOptions,
    isPaused,
    nextRun: hasNextRun({ ...rest, settings, isPaused, nextMs }) ? new Date(nextMs) : null,
    lastRun: publishedMs === null ? null : new Date(publishedMs),
    lastOffset: offset,
  }
  return hasBigint(schedule.value) ? Object.defineProperty(schedule, 'toJSON', { value: scheduleJson }) : schedule
}

/** `JSON.stringify` throws on a bigint, so such a value takes the form that it has over HTTP. */
function scheduleJson(this: Schedule): Schedule {
  return { ...this, value: jsonOf(this.value) }
}

function hasBigint(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint'
  return !ArrayBuffer.isView(value) && Object.values(value).some(hasBigint)
}
