import { GomqError } from '../errors.js'
import { nounsOf } from '../jobs/queue-words.js'
import {
  FILTERS_PER_SUBSCRIBE_MAX,
  GROUP_DELAY_MS_MAX,
  GROUP_DELAYS_MAX,
  GROUP_NAME_BYTES_MAX,
  GROUP_PRIORITY_MAX,
} from '../limits.js'
import { shown } from '../text/shown-value.js'
import {
  isOfQueue,
  QUEUES_PREFIX,
  queueOf,
  queueTopics,
  tenantLevelOf,
  validateQueueName,
} from '../topics/queue-names.js'
import { validateTopicFilter, validateTopicName } from '../topics/topic-name.js'
import { utf8Bytes } from '../wire/utf8.js'
import {
  GROUP_SETTING_NAMES,
  GROUP_SETTINGS,
  type GroupSetting,
  type GroupSettings,
  REMOVABLE_SETTINGS,
  type RemovableSetting,
  type RetryDelays,
} from './group-setting-table.js'
import { fromKeepField, type KeepSettings, keepField, queueKeep, validateKeep } from './keep.js'
import { changedLabels, fromLabelsField, type LabelChanges, labelsField } from './labels.js'
import {
  fromRateField,
  type Rate,
  rateField,
  validateRate,
  withCosts,
  withFittingCosts,
  withStoredRates,
} from './rate.js'
import { impliedLabels } from './sqs-labels.js'
import { checkTenantsFit, fromTenantsField, type TenantSettings, tenantsField, validateTenants } from './tenants.js'

/**
 * Some settings of a group. A missing, null or undefined setting is not specified. `false` removes `rate`, `tenants`,
 * `keep`, `owner` or `maxInterruptions`.
 */
export type GroupSettingsPart = {
  readonly [K in keyof GroupSettings]?:
    | GroupSettings[K]
    | (K extends RemovableSetting ? false : K extends 'labels' ? LabelChanges : never)
    | null
    | undefined
}

/** Default settings of a group. Its dead letters go to `dead/<name>`. */
export const GROUP_DEFAULTS: Omit<GroupSettings, 'filters' | 'priorities' | 'deadLetterTopic'> = definedSettings(
  (setting) => setting.default,
) as typeof GROUP_DEFAULTS

/** Default topic for the dead letters of a group. That of a queue is its own: no client can read it. */
export function deadLetterTopicOf(name: string): string {
  return isOfQueue(name) ? `${name}/$dead` : `dead/${name}`
}

/**
 * Checks the name of a group.
 * @throws GomqError INVALID_ARGUMENT  it is empty, longer than 256 bytes, or contains `/`, `+`, `#` or a control
 *   character. Only the group of a queue has `/` in its name
 */
export function validateGroupName(name: string): void {
  if (typeof name !== 'string' || name.length === 0)
    throw new GomqError('INVALID_ARGUMENT', `a group needs a name, as in 'billing'; it is ${shown(name)}`)
  if (isOfQueue(name)) return validateQueueName(name.slice(QUEUES_PREFIX.length))
  const bad = /[/+#\p{Cc}\p{Surrogate}]/u.exec(name)?.[0]
  if (bad !== undefined)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `the group name ${shown(name)} holds ${shown(bad)}; use letters, digits, '-', '_' and '.', as in 'billing'`,
    )
  if (utf8Bytes(name) > GROUP_NAME_BYTES_MAX)
    throw new GomqError('INVALID_ARGUMENT', `the group name is longer than ${GROUP_NAME_BYTES_MAX} bytes`)
}

/**
 * Completes `given`: each missing setting is taken from `known`, or else from the defaults. So is the `costPerJob` of a
 * rate.
 * @throws GomqError INVALID_ARGUMENT, INVALID_FILTER, INVALID_TOPIC  a setting is wrong; the message says what is
 *   allowed
 * @throws GomqError NO_SUCH_GROUP  `known` is missing, and `given` has no filters
 */
export function completeGroupSettings(name: string, given: GroupSettingsPart, known?: GroupSettings): GroupSettings {
  const part = withFittingCosts(given, known)
  const said: Partial<GroupSettings> = definedSettings((_, field) => part[field] ?? undefined)
  if (isOfQueue(name)) Object.assign(said, queueSettings(name, part, known))
  if (said.labels !== undefined) {
    const labels = changedLabels(known?.labels, said.labels)
    const implied = impliedLabels(name, known?.labels, labels)
    Object.assign(said, { labels: implied ? changedLabels(labels, implied) : labels })
  }
  if (said.filters === undefined && known === undefined)
    throw new GomqError('NO_SUCH_GROUP', `there is no group ${shown(name)} yet; give topic filters to make it`)
  const filters = said.filters ?? known!.filters
  const priorities = said.priorities ?? (said.filters === undefined ? known!.priorities : [])
  const settings = {
    ...GROUP_DEFAULTS,
    deadLetterTopic: deadLetterTopicOf(name),
    ...known,
    ...rateReplacedBy(said),
    ...said,
    filters,
    priorities: Array.isArray(priorities) && priorities.length === 0 ? Array(filters.length).fill(0) : priorities,
  }
  for (const field of [...REMOVABLE_SETTINGS, 'labels', 'storeQos0'] as const)
    if ((settings[field] as unknown) === false || settings[field] === undefined) delete settings[field]
  // Only a queue that has had events stores `false`, so that its deletion removes them.
  if (settings.events === false && known?.events === undefined) delete settings.events
  if (settings.events && !isOfQueue(name))
    refuse('group', 'events', settings.events, 'left out, because only a queue has events')
  if (settings.storeQos0 && isOfQueue(name))
    refuse('queue', 'storeQos0', settings.storeQos0, 'left out, because only a group gets published messages')
  const isFixed = (field: keyof GroupSettings) =>
    isOfQueue(name) && (field === 'filters' || settings[field] === deadLetterTopicOf(name))
  const noun = nounsOf(name).group
  for (const field of GROUP_SETTING_NAMES) if (!isFixed(field)) validateGroupSetting(noun, field, settings)
  if (settings.rate !== undefined && settings.ratePerSec > 0)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `a ${noun} has one rate, and ratePerSec is its short form; leave out one of the two`,
    )
  return settings
}

/**
 * The settings that the group of a queue gets, whatever `part` says.
 * @throws GomqError INVALID_ARGUMENT  `part` has a setting that a queue cannot have
 */
function queueSettings(group: string, part: GroupSettingsPart, known?: GroupSettings): Partial<GroupSettings> {
  const topics = queueTopics(group)
  const { filters, priorities, idleExpirySec, tenants, keep, orderBy } = part
  const wrong = differingSetting({ ...topics, idleExpirySec: 0 } as never, { filters, priorities, idleExpirySec })
  if (wrong !== undefined)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `the queue ${shown(queueOf(group))} cannot have other ${wrong}: it has topics of its own, each job has its priority, and it never expires; leave that out`,
    )
  if ((orderBy ?? 'key') !== 'key')
    throw new GomqError(
      'INVALID_ARGUMENT',
      `the queue ${shown(queueOf(group))} always runs jobs with the same key in order; leave out orderBy, and add jobs without a key if they need no order`,
    )
  if (keep) validateKeep(keep)
  return {
    ...topics,
    orderBy: 'key',
    keep: queueKeep(keep || {}, keep === false ? undefined : known?.keep),
    ...(tenants &&
      typeof tenants === 'object' && { tenants: { ...tenants, by: { topicLevel: tenantLevelOf(group) } } }),
  }
}

/** Each form of the rate replaces the other one. */
function rateReplacedBy({ rate, ratePerSec }: GroupSettingsPart): Partial<GroupSettings> {
  if (rate != null) return { ratePerSec: 0 }
  return ratePerSec == null ? {} : { rate: undefined as never }
}

/**
 * Returns the first setting in `part` that differs from `settings`; undefined if all agree. The order of the filters is
 * ignored.
 */
export function differingSetting(settings: GroupSettings, part: GroupSettingsPart): keyof GroupSettings | undefined {
  return GROUP_SETTING_NAMES.find((field) => {
    const value = part[field]
    if (value === null || value === undefined) return false
    if (field === 'filters') return !isSame(unordered(value), unordered(settings.filters))
    if (field === 'priorities' && Array.isArray(value)) {
      const filters = Array.isArray(part.filters) ? part.filters : settings.filters
      return value.length > 0 && !isSame(paired(filters, value), paired(settings.filters, settings.priorities))
    }
    if (field === 'owner' || field === 'maxInterruptions' || GROUP_SETTINGS[field].kind === 'switch')
      return value !== (settings[field] ?? false)
    if (field === 'rate' || field === 'tenants' || field === 'keep')
      return !isSame(fieldOf(field, value), fieldOf(field, settings[field] ?? false))
    if (field === 'retry') return JSON.stringify(value, RETRY_NAMES) !== JSON.stringify(settings.retry, RETRY_NAMES)
    return !isSame(canonical(value), canonical(settings[field]))
  })
}

/** The settings in `given` that would change those of a queue. */
export function unappliedSettings(settings: GroupSettings, given: GroupSettingsPart): (keyof GroupSettings)[] {
  const part = withCosts(given, settings)
  return GROUP_SETTING_NAMES.filter((name) => {
    if (part[name] == null) return false
    try {
      const value = name === 'keep' ? queueKeep(part.keep || {}, part.keep ? settings.keep : undefined) : part[name]
      return differingSetting(settings, { [name]: value }) !== undefined
    } catch {
      // The settings of a job are checked only if they make its queue.
      return true
    }
  })
}

function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other)
}

/**
 * Sorts a list, so that lists with the same elements are equal. The elements come from a member and were not checked,
 * so they may have any type.
 */
function unordered(values: unknown): unknown {
  return Array.isArray(values) ? values.map((value) => JSON.stringify(value)).sort() : values
}

/** Pairs each filter with its priority, sorted like {@link unordered}. */
function paired(filters: readonly unknown[], priorities: readonly unknown[]): unknown {
  return unordered(priorities.map((priority, i) => [filters[i], priority]))
}

/** Number of fields that are always written. Later ones are left out from the last specified one on. */
export const GROUP_FIELDS_MIN = 10

/** Encodes settings for the wire and the disk. Settings that are not specified become null, or are left out. */
export function toGroupFields(part: GroupSettingsPart): unknown[] {
  const fields: unknown[] = []
  for (const name of GROUP_SETTING_NAMES) {
    const { slot } = GROUP_SETTINGS[name]
    const value = part[name] ?? null
    if (value === null && slot >= GROUP_FIELDS_MIN) continue
    fields[slot] = value === null ? null : fieldOf(name, value)
  }
  return Array.from(fields, (field) => field ?? null)
}

function fieldOf(name: keyof GroupSettings, value: unknown): unknown {
  if (name === 'rate') return rateField(value as Rate | false)
  if (name === 'tenants') return tenantsField(value as TenantSettings | false)
  if (name === 'keep') return keepField(value as KeepSettings | false)
  if (name === 'labels') return labelsField(value as LabelChanges)
  return name === 'retry' ? retryField(value as RetryDelays) : value
}

/** Other names in `retry` are not stored. */
export const RETRY_NAMES: string[] = ['firstMs', 'maxMs', 'delaysMs']

function retryField(retry: RetryDelays): number[] {
  return 'delaysMs' in retry ? [1, ...retry.delaysMs] : [0, retry.firstMs, retry.maxMs]
}

const FROM_FIELD = { rate: fromRateField, tenants: fromTenantsField, keep: fromKeepField, labels: fromLabelsField }

/**
 * Decodes the output of {@link toGroupFields} without checking it; {@link completeGroupSettings} does that. Additional
 * fields come from later versions and are ignored.
 */
export function fromGroupFields(values: readonly unknown[]): GroupSettingsPart {
  return definedSettings(({ slot, kind }) => {
    const value = values[slot] ?? null
    if (kind === 'owner' || kind === 'allowance' || kind === 'switch') return value ?? undefined
    if (kind === 'rate' || kind === 'tenants' || kind === 'keep' || kind === 'labels')
      return Array.isArray(value) ? FROM_FIELD[kind](value) : (value ?? undefined)
    if (kind !== 'retry' || !Array.isArray(value)) return value
    return value[0] === 1 ? { delaysMs: value.slice(1) } : { firstMs: value[1], maxMs: value[2] }
  }) as GroupSettingsPart
}

/** Decodes the settings in a record of the log. A setting that is newer than the record has its default. */
export function storedGroupSettings(values: readonly unknown[]): GroupSettings {
  const part = withStoredRates(fromGroupFields(values))
  return definedSettings((setting, name) => part[name] ?? setting.default) as GroupSettings
}

/** @throws GomqError INVALID_ARGUMENT  the delay is not a whole number of ms from 0 to 366 days */
export function validateRetryDelay(delayMs: number): void {
  if (isWithin(delayMs, 0, GROUP_DELAY_MS_MAX)) return
  throw new GomqError(
    'INVALID_ARGUMENT',
    `the delay is ${shown(delayMs)} ms; it must be a whole number from 0 to ${GROUP_DELAY_MS_MAX}, which is 366 days`,
  )
}

function validateGroupSetting(noun: string, name: keyof GroupSettings, settings: GroupSettings): void {
  const expected = expectedOf(noun, name, settings)
  if (expected !== null) refuse(noun, name, settings[name], expected)
}

/** What a wrong setting must be; null if it is right. Throws if the value has a check with an error text of its own. */
function expectedOf(noun: string, name: keyof GroupSettings, settings: GroupSettings): string | null {
  const setting = GROUP_SETTINGS[name]
  const value: unknown = settings[name]
  switch (setting.kind) {
    case 'allowance':
    case 'count':
    case 'limit':
    case 'duration':
      if (value === undefined && setting.kind === 'allowance') return null
      return isWithin(value, setting.min, setting.max) ? null : `a whole number from ${setting.min} to ${setting.max}`
    case 'labels':
      // They are checked while a change is merged.
      return null
    case 'switch':
      return value === undefined || typeof value === 'boolean' ? null : 'true or false'
    case 'choice':
      return setting.choices.includes(value as string) ? null : setting.choices.map((one) => `'${one}'`).join(' or ')
    case 'filters':
      if (!Array.isArray(value) || value.length === 0 || value.length > FILTERS_PER_SUBSCRIBE_MAX)
        return `a list of 1 to ${FILTERS_PER_SUBSCRIBE_MAX} topic filters, as in ['orders/#']`
      for (const filter of value) {
        if (typeof filter !== 'string') refuse(noun, name, filter, "a list of topic filters, as in ['orders/#']")
        validateTopicFilter(filter)
      }
      return null
    case 'priorities': {
      const count = settings.filters.length
      const isList = Array.isArray(value) && value.every((one) => isWithin(one, 0, GROUP_PRIORITY_MAX))
      if (isList && value.length === count) return null
      return `a number from 0 to ${GROUP_PRIORITY_MAX} for each of the ${count} filters`
    }
    case 'retry':
      validateRetry(value as RetryDelays, noun)
      return null
    case 'rate':
      if (value !== undefined) validateRate('rate', value as Rate)
      return null
    case 'tenants':
      if (value === undefined) return null
      validateTenants(value as TenantSettings)
      checkTenantsFit(value as TenantSettings, settings.filters, settings.orderBy)
      return null
    case 'keep':
      if (value !== undefined) validateKeep(value as KeepSettings)
      return null
    case 'owner': {
      const isName = typeof value === 'string' && value !== '' && utf8Bytes(value) <= GROUP_NAME_BYTES_MAX
      return value === undefined || isName ? null : 'the name of a user or a role'
    }
    case 'topic':
      if (typeof value !== 'string') return 'a topic name'
      validateTopicName(value)
      return value.startsWith('$') ? "a topic that does not begin with '$'" : null
  }
}

/**
 * @param noun  what has the setting: a group, a queue or a job
 * @throws GomqError INVALID_ARGUMENT  the setting `retry` is not valid
 */
export function validateRetry(retry: RetryDelays, noun: string): void {
  const isDelay = (value: unknown) => isWithin(value, 0, GROUP_DELAY_MS_MAX)
  if (typeof retry === 'object' && retry !== null && 'delaysMs' in retry) {
    const { delaysMs } = retry
    if (
      Array.isArray(delaysMs) &&
      delaysMs.length > 0 &&
      delaysMs.length <= GROUP_DELAYS_MAX &&
      delaysMs.every(isDelay)
    )
      return
  } else if (isDelay(retry?.firstMs) && isDelay(retry.maxMs)) {
    if (retry.firstMs <= retry.maxMs) return
    throw new GomqError(
      'INVALID_ARGUMENT',
      `retry.maxMs is ${retry.maxMs}; it must be at least firstMs, which is ${retry.firstMs}, because the delays grow up to maxMs`,
      { field: 'retry.maxMs' },
    )
  }
  refuse(
    noun,
    'retry',
    // `refuse` makes the text, and knows what to do if that fails.
    { toString: () => JSON.stringify(retry, plainValue) },
    `{ firstMs, maxMs } or { delaysMs: [1 to ${GROUP_DELAYS_MAX} delays] }, in milliseconds up to 366 days`,
  )
}

/** JSON has no bigint, which an HTTP body may yield, and takes seconds for megabytes of bytes. */
function plainValue(_: string, value: unknown): unknown {
  return typeof value === 'bigint' || ArrayBuffer.isView(value) ? shown(value) : value
}

function isWithin(value: unknown, min: number, max: number): boolean {
  return Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max
}

/** Converts an object to a list of entries sorted by name, so that equal settings have equal text. */
function canonical(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  return Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
}

function refuse(noun: string, name: string, value: unknown, expected: string): never {
  throw new GomqError('INVALID_ARGUMENT', `the ${noun}'s ${name} is ${shown(value)}; it must be ${expected}`, {
    field: name,
  })
}

/** The settings that have a value, in the order of the table. */
function definedSettings(make: (setting: GroupSetting, name: keyof GroupSettings) => unknown): object {
  const settings: Record<string, unknown> = {}
  for (const name of GROUP_SETTING_NAMES) {
    const value = make(GROUP_SETTINGS[name], name)
    if (value !== undefined) settings[name] = value
  }
  return settings
}
