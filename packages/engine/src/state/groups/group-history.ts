import {
  differingSetting,
  fromGroupFields,
  GROUP_FIELDS_MIN,
  GROUP_SETTING_NAMES,
  type GroupSettings,
  type GroupSettingsPart,
  mapGroupSettings,
  GROUP_STATE_SLOTS as SLOTS,
  toGroupFields,
  withStoredRates,
} from '@gomq/protocol'
import type { FormerTopics } from './former-topics.js'
import { fromStoredPeriods, storedPeriods, type TopicPeriod } from './topic-periods.js'

/** The last change of a group's settings, and related facts, to be shown to people. */
export interface GroupHistory {
  /** When the settings were last changed, ms since 1970. */
  readonly changedAtMs: number
  /** The client or operator that made the change. */
  readonly changedBy: string
  readonly change: string
  /**
   * Offset of the first message in the group's topics that the group does not get, because it was stored before the
   * group was created. Null: there was none, or the group did not start from 'new'.
   */
  readonly passedOver: number | null
  /** Topic filters that an operator has added. All members get them, whatever filters their programs set. */
  readonly addedFilters: readonly string[]
  /** The settings that a team has given, which a consumer that may only read does not change. Missing: none. */
  readonly teamSettings?: readonly (keyof GroupSettings)[]
  /** The defaults that still hold. Missing also if a broker before 0.13.0 has changed the group. */
  readonly defaults?: readonly GroupDefault[]
  /** Only for a queue. Missing also if a broker before 0.6.0 has changed it last. */
  readonly setBy?: SettingAuthors | undefined
  /** What the workers of a queue have given last, in force or not. Read it with `declaredSettings`. */
  readonly declared?: GroupSettingsPart
  /** Only for a queue. Missing: none. */
  readonly pins?: readonly SettingPin[] | undefined
  /** Whether only readers of events have used the queue, so that its first producer still gives it its settings. */
  readonly isProvisional?: true
  /** @internal Only for a queue with a redrive policy. Read it with `mergedLimitsOf`. */
  readonly mergedLimits?: readonly LimitName[]
}

/**
 * A default that a group gets when it is created. Groups of releases before 0.13.0 have none, and queues need none.
 *
 * - `owner`: the user of its first consumer becomes its owner.
 * - `storeQos0`: QoS 0 messages are stored for it, and expire.
 * - `refusalsDie`: a message that an MQTT consumer refuses, and that is not retried, becomes a dead letter.
 */
export type GroupDefault = 'owner' | 'storeQos0' | 'refusalsDie'

/** The two limits on the attempts in a queue with a redrive policy. */
export type LimitName = 'maxAttempts' | 'maxReceiveCount'

/** Keeps a setting of a queue at its present value. */
export interface SettingPin {
  readonly setting: keyof GroupSettings
  /** Who has pinned it, as text for people. */
  readonly by: string
  readonly atMs: number
  /** The value that the queue would have without the pin. */
  readonly covered: GroupSettingsPart
}

type StoredPin = [setting: keyof GroupSettings, by: string, atMs: number, covered: unknown[]]

/** The index of the declared settings in a stored history. The pins, `isProvisional` and `mergedLimits` follow. */
const DECLARED_AT = 8

/** Who has given which setting of a queue last. The other settings are defaults, or a producer has given them. */
export type SettingAuthors = Readonly<Record<'workers' | 'operators', readonly StatedName[]>>

/** A setting, or the one part of `keep` that a producer can give its own jobs. */
export type StatedName = keyof GroupSettings | 'keep.done.ms'

/**
 * Settings and history of a group as stored in the log. Earlier versions ignore the fields after the settings.
 * @param skipped       `Group.skipped`; only in a snapshot
 * @param formerTopics  `Group.formerTopics`; only in a snapshot
 */
export function storedGroupFields(
  settings: GroupSettingsPart,
  history: GroupHistory | undefined,
  periods: readonly TopicPeriod[] = [],
  skipped: readonly number[] = [],
  formerTopics: readonly FormerTopics[] = [],
): unknown[] {
  // The later settings are stored only if they differ from their defaults.
  const used = mapGroupSettings((setting, name) =>
    setting.slot >= GROUP_FIELDS_MIN && settings[name] === setting.default ? null : settings[name],
  )
  const fields = toGroupFields(used as GroupSettingsPart)
  const hasPlaces = periods.length > 0 || skipped.length > 0 || formerTopics.length > 0
  if (history === undefined && !hasPlaces) return fields
  const stored = history && [
    history.changedAtMs,
    history.changedBy,
    history.change,
    history.passedOver,
    history.addedFilters,
    ...((history.teamSettings ?? history.setBy) ? [history.teamSettings ?? null] : []),
    ...(history.setBy ? [history.setBy.workers, history.setBy.operators] : []),
    // Only a history with authors has these.
    ...storedQueueFacts(history),
  ]
  fields[SLOTS.history] = stored ?? null
  if (hasPlaces) {
    fields[SLOTS.skipped] = skipped
    fields[SLOTS.formerTopics] = formerTopics
  }
  if (periods.length > 0) fields[SLOTS.periods] = storedPeriods(periods)
  if (history?.defaults) fields[SLOTS.defaults] = history.defaults
  return Array.from(fields, (field) => field ?? null)
}

/** The fields from {@link DECLARED_AT} on, up to the last one that is set. */
function storedQueueFacts({ declared, pins, isProvisional, mergedLimits }: GroupHistory): unknown[] {
  const later = [pins?.map(storedPin) ?? null, isProvisional ?? null, mergedLimits ?? null]
  while (later.at(-1) === null) later.pop()
  return declared || later.length > 0 ? [toGroupFields(declared ?? {}), ...later] : []
}

function storedPin({ setting, by, atMs, covered }: SettingPin): StoredPin {
  return [setting, by, atMs, toGroupFields(covered)]
}

function partIn(fields: readonly unknown[]): GroupSettingsPart {
  return Object.fromEntries(Object.entries(fromGroupFields(fields)).filter(([, value]) => value !== null))
}

/** `Group.skipped` of a group in a snapshot; empty if an earlier version has written it. */
export function storedSkippedOf(fields: readonly unknown[]): readonly number[] {
  return (fields[SLOTS.skipped] as readonly number[] | undefined) ?? []
}

/** `Group.formerTopics` of a group in a snapshot; empty if an earlier version has written it. */
export function storedFormerTopicsOf(fields: readonly unknown[]): readonly FormerTopics[] {
  return (fields[SLOTS.formerTopics] as readonly FormerTopics[] | undefined) ?? []
}

/** Reads the periods from {@link storedGroupFields}; undefined if the fields contain none. */
export function storedPeriodsOf(fields: readonly unknown[]): readonly TopicPeriod[] | undefined {
  const periods = fields[SLOTS.periods]
  return Array.isArray(periods) ? fromStoredPeriods(periods) : undefined
}

/** Reads the history from {@link storedGroupFields}; undefined if the fields contain none. */
export function storedHistoryOf(fields: readonly unknown[]): GroupHistory | undefined {
  const history = fields[SLOTS.history]
  if (!Array.isArray(history)) return undefined
  const [changedAtMs, changedBy, change, passedOver, addedFilters = [], teamSettings, workers, operators = []] =
    history as [...[number, string, string, number | null], string[]?, ...(keyof GroupSettings)[][]]
  const [declared, pins, isProvisional, mergedLimits] = history.slice(DECLARED_AT) as [
    unknown[]?,
    StoredPin[]?,
    true?,
    LimitName[]?,
  ]
  const defaults = fields[SLOTS.defaults] as GroupDefault[] | null | undefined
  return {
    changedAtMs,
    changedBy,
    change,
    passedOver,
    addedFilters,
    ...(teamSettings && { teamSettings }),
    ...(defaults && { defaults }),
    ...(workers && { setBy: { workers, operators } }),
    ...(declared?.some((value) => value !== null) && { declared: partIn(declared) }),
    ...(isProvisional && { isProvisional }),
    ...(mergedLimits && { mergedLimits }),
    ...(pins && {
      pins: pins.map(([setting, by, atMs, covered]) => ({
        setting,
        by,
        atMs,
        covered: withStoredRates(partIn(covered)),
      })),
    }),
  }
}

/** The parts of a group whose changes are in its history. */
export interface KnownGroup {
  readonly settings: GroupSettings
  readonly isPaused: boolean
  readonly history?: GroupHistory | undefined
}

/** A group after a change. */
interface ChangedGroup extends KnownGroup {
  readonly pins?: readonly SettingPin[]
}

/**
 * The history of a group that is created or changed; undefined if nothing changes.
 * @param before      undefined: the group is created
 * @param passedOver  only for a group that is created
 */
export function historyOf(
  before: KnownGroup | undefined,
  after: ChangedGroup,
  { by, atMs, isOperator = false }: { readonly by: string; readonly atMs: number; readonly isOperator?: boolean },
  passedOver: number | null = null,
): GroupHistory | undefined {
  const change = before === undefined ? 'made' : changeText(before, after)
  const pins = after.pins?.length ? after.pins : undefined
  const textOf = (list: typeof pins) => JSON.stringify(list?.map(storedPin))
  if (change === '') return textOf(pins) === textOf(before?.history?.pins) ? undefined : { ...before!.history!, pins }
  const {
    passedOver: known = passedOver,
    addedFilters: added = [],
    teamSettings,
    defaults,
    setBy,
    declared,
  } = before?.history ?? {}
  const isAdded = (filter: string) =>
    added.includes(filter) || (isOperator && before !== undefined && !before.settings.filters.includes(filter))
  const addedFilters = after.settings.filters.filter(isAdded)
  return {
    changedAtMs: atMs,
    changedBy: by,
    change,
    passedOver: known,
    addedFilters,
    ...(teamSettings && { teamSettings }),
    ...(defaults && { defaults }),
    ...(setBy && { setBy }),
    ...(declared && { declared }),
    ...(pins && { pins }),
  }
}

/** The history after a team has given these settings; undefined if they all were the team's before. */
export function withTeamSettings(
  history: GroupHistory | undefined,
  given: GroupSettingsPart,
): GroupHistory | undefined {
  const known = history?.teamSettings ?? []
  const added = GROUP_SETTING_NAMES.filter((name) => given[name] != null && !known.includes(name))
  return history === undefined || added.length === 0 ? undefined : { ...history, teamSettings: [...known, ...added] }
}

/** Largest number of characters of a setting in the text of a change. */
const SHOWN_MAX = 200

/** The differences as text, such as `maxAttempts 3 -> 5`; empty if there are none. */
function changeText(before: KnownGroup, after: ChangedGroup): string {
  const [old, now] = [before.settings, after.settings]
  const changes = (Object.keys({ ...now, ...old }) as (keyof GroupSettings)[])
    .filter((name) => {
      if (name !== 'priorities') return differingSetting(old, { [name]: now[name] ?? false }) !== undefined
      // Priorities belong to filters, so a change in the order of the filters alone is no change.
      return differingSetting(old, { filters: now.filters, priorities: now.priorities }) === 'priorities'
    })
    .map((name) => (name === 'labels' ? name : `${name} ${shown(old[name])} -> ${shown(now[name])}`))
  const isIn = (name: string, pins: readonly SettingPin[] = []) => pins.some(({ setting }) => setting === name)
  for (const name of GROUP_SETTING_NAMES)
    if (isIn(name, before.history?.pins) !== isIn(name, after.pins))
      changes.push(`${name} ${isIn(name, after.pins) ? 'pinned' : 'unpinned'}`)
  if (before.isPaused !== after.isPaused) changes.push(after.isPaused ? 'paused' : 'resumed')
  return changes.join(', ')
}

/**
 * The text of a change without the filters that the group had before, unless `maySee` accepts them all.
 * @param filters  the filters of the group after the change
 */
export function withoutFormerFilters(
  change: string,
  filters: readonly string[],
  maySee: (filter: string) => boolean,
): string {
  const start = change.indexOf('filters [')
  if (start < 0) return change
  const from = start + 'filters '.length
  const to = change.indexOf(` -> ${shown(filters)}`, from)
  if (to >= 0 && listIn(change.slice(from, to))?.every(maySee)) return change
  return `${change.slice(0, from)}(hidden)${to < 0 ? '' : change.slice(to)}`
}

/** Undefined: the text of the list was cut. */
function listIn(text: string): string[] | undefined {
  try {
    return JSON.parse(text) as string[]
  } catch {
    return undefined
  }
}

function shown(value: unknown): string {
  return (JSON.stringify(value) ?? 'none').slice(0, SHOWN_MAX)
}
