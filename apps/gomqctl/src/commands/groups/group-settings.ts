import {
  durationText,
  type GroupInfo,
  keepText,
  parseKeep,
  parseRate,
  parseTenants,
  rateText,
  type SomeGroupSettings,
  tenantsText,
} from '@gomq/api'
import type { Rate, RetryDelays, TenantSettings } from '@gomq/protocol'
import {
  attemptsMaxOf,
  GROUP_SETTINGS,
  type GroupSetting,
  isOfQueue,
  type KeepSettings,
  mapGroupSettings,
  queueOf,
  refuseZeroLimits,
} from '@gomq/protocol'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { durationWords } from '../../output/units.js'
import { parseAgeMs, parseCount, parseTopicName } from '../../program/options.js'

const TENANTS_EXAMPLES = 'key, or topic-level=2,in-work-max=5,rate=30/1m; or none'

const KEEP_EXAMPLES = 'done=1000,done=1h,dead=7d, where a number is a count; or none'

/** Adds an option for each setting of a group. */
export function addSettingOptions(command: Command): void {
  for (const setting of Object.values(GROUP_SETTINGS))
    if (setting.flag !== null && setting !== GROUP_SETTINGS.events) command.addOption(optionOf(setting))
}

/** Adds an option for each setting of a queue. */
export function addQueueSettingOptions(command: Command): void {
  const { ackTimeoutMs, maxAttempts, maxInterruptions, retry, inWorkMax, rate, keep, owner, events } = GROUP_SETTINGS
  for (const setting of [ackTimeoutMs, maxAttempts, maxInterruptions, retry, inWorkMax, rate, keep, owner, events])
    command.addOption(optionOf({ ...setting, text: setting.queueText ?? setting.text }))
  const examples = 'on, or in-work-max=5,rate=30/1m; or none'
  // The broker replaces `key` with the tenant of each job.
  const parse = (text: string) =>
    parseTenants(text === 'none' ? text : `key,${text}`.replace(/^key,(on|topic-level=\d+)(?=,|$)/, 'key')) ??
    refuse(`Use, for example, ${examples}.`)
  command
    .option(
      `--${GROUP_SETTINGS.deadLetterTopic.flag} <topic>`,
      'a topic that gets a copy of each dead job',
      parseTopicName,
    )
    .option('--tenants <how>', `share the workers fairly between tenants: ${examples}`, parse)
}

/** The settings that were given with the options of {@link addSettingOptions}, and as filters. */
export function settingsIn(options: object, filters: readonly string[]): SomeGroupSettings {
  const given = mapGroupSettings((setting) =>
    setting.flag === null ? undefined : (options as Record<string, unknown>)[optionOf(setting).attributeName()],
  )
  refuseZeroLimits('queue or group', given as SomeGroupSettings)
  return { ...(given as SomeGroupSettings), filters: filters.length > 0 ? filters : undefined }
}

/** The value of a setting, as its option takes it. */
export function settingText(setting: GroupSetting, value: unknown): string {
  if (setting.kind === 'duration') return durationText(Number(value) * (setting.unit === 'sec' ? 1000 : 1))
  if (setting.kind === 'switch') return value ? 'on' : 'off'
  if (setting.kind === 'rate') return rateText(value as Rate)
  if (setting.kind === 'tenants') return tenantsText(value as TenantSettings)
  if (setting.kind === 'keep') return keepText(value as KeepSettings)
  if (setting.kind !== 'retry') return String(value)
  const retry = value as RetryDelays
  return 'delaysMs' in retry
    ? retry.delaysMs.map(durationText).join(',')
    : `${durationText(retry.firstMs)}..${durationText(retry.maxMs)}`
}

/** The tenants of a queue, as its option takes them. Each job names its own tenant, so only the limits are left. */
export function queueTenantsText(tenants: TenantSettings): string {
  return tenantsText(tenants).split(',').slice(1).join(',') || 'on'
}

/** A setting of a queue as its option takes it, even if the queue lacks it. */
export function queueSettingText(name: keyof SomeGroupSettings, settings: SomeGroupSettings): string {
  const [setting, value = false] = [GROUP_SETTINGS[name], settings[name]]
  if (value === false) return setting.kind === 'switch' || setting.kind === 'allowance' ? 'off' : 'none'
  if (value === 0 && setting.default === 0) return 'no limit'
  if (setting.kind === 'topic' && isOfQueue(String(value))) return 'none'
  return name === 'tenants' ? queueTenantsText(value as TenantSettings) : settingText(setting, value)
}

/** Describes the settings of a group in a sentence, so that the user notices a wrong unit. */
export function groupWords(group: GroupInfo): string {
  const { name, filters, ackTimeoutMs, retry, deadLetterTopic, isPaused } = group
  const maxAttempts = attemptsMaxOf(name, group)
  const delays =
    'delaysMs' in retry
      ? `after ${retry.delaysMs.map(durationWords).join(', ')}`
      : `first after ${durationWords(retry.firstMs)}, later after up to ${durationWords(retry.maxMs)}`
  return [
    isOfQueue(name)
      ? `the queue ${queueOf(name)} keeps ${keepText(group.keep!)}`
      : `${name} shares the messages of ${filters.join(' ')}`,
    isOfQueue(name)
      ? `a worker that is silent for ${durationWords(ackTimeoutMs)} loses its jobs`
      : `a consumer has ${durationWords(ackTimeoutMs)} for each`,
    `what fails is tried ${maxAttempts === 1 ? 'once' : `${maxAttempts} times, ${delays}`}, and then ${isOfQueue(deadLetterTopic) ? 'is dead' : `goes to ${deadLetterTopic}`}`,
    ...(maxAttempts < group.maxAttempts ? ['its redrive policy sets that limit'] : []),
    ...(group.maxInterruptions === undefined ? [] : [`interruptions that do not count: ${group.maxInterruptions}`]),
    ...(isOfQueue(name) && group.inWorkMax > 0 ? [`its in-work-max is ${group.inWorkMax}`] : []),
    ...(group.rate ? [`its rate is ${rateText(group.rate)}`] : []),
    ...(group.tenants ? [`its tenants are ${(isOfQueue(name) ? queueTenantsText : tenantsText)(group.tenants)}`] : []),
    ...(group.owner ? [`its owner is ${group.owner}`] : []),
    ...(group.qos0TtlMs ? [`QoS 0 messages are stored for ${durationWords(group.qos0TtlMs)}`] : []),
    ...(group.storeQos0 ? ['QoS 0 messages are stored for it'] : []),
    ...(group.events ? ['it publishes events'] : []),
    ...(isPaused ? ['it is paused'] : []),
  ].join('; ')
}

function optionOf(setting: GroupSetting): Option {
  const byDefault = setting.default ? ` (default: ${settingText(setting, setting.default)})` : ''
  const option = (value: string, remark = '') =>
    new Option(`--${setting.flag} <${value}>`, setting.text + remark + byDefault)
  switch (setting.kind) {
    case 'count':
      return option('n').argParser(parseCount)
    case 'limit':
      return option('n', '; or none').argParser(parseLimitOrNone)
    case 'allowance':
      return option('n', '; or off').argParser((text) => text !== 'off' && parseLimit(text))
    case 'duration':
      return option('time').argParser((text) => {
        if (setting.default === 0 && text === 'never') return 0
        const timeMs = setting.min === 0 ? parseDelayMs(text) : parseAgeMs(text)
        if (setting.unit === 'ms') return timeMs
        if (timeMs % 1000 === 0) return timeMs / 1000
        throw new InvalidArgumentError('Use whole seconds.')
      })
    case 'switch':
      return option('on|off').argParser((text) => text === 'on' || (text !== 'off' && refuse('Use on or off.')))
    case 'choice':
      return option('what').choices(setting.choices)
    case 'retry':
      return option('delays', ': 1s..10m doubles from 1s to 10m, 1s,1m,1h lists each delay').argParser(parseRetry)
    case 'priorities':
      return option('list', '; each from 0 to 9, such as 9,0').argParser(parsePriorities)
    case 'topic':
      return option('topic', ' (default: dead/<name>)').argParser(parseTopicName)
    case 'rate':
      return option(
        'rate',
        ', such as 30/1m, 100/1h+20 with a burst of 20, 1000/1d all at once, or 200000/1m@250 to count cost with 250 prepaid for each job, which a later rate inherits unless it ends with @0; or none',
      ).argParser(parseRateOption)
    case 'tenants':
      return option('how', `, such as ${TENANTS_EXAMPLES}`).argParser(
        (text) => parseTenants(text) ?? refuse(`Use, for example, ${TENANTS_EXAMPLES}.`),
      )
    case 'keep':
      return option('limits', `, such as ${KEEP_EXAMPLES}`).argParser(
        (text) => parseKeep(text) ?? refuse(`Use, for example, ${KEEP_EXAMPLES}.`),
      )
    case 'owner':
      return option('name', '; or none').argParser((text) => text !== 'none' && text)
    case 'filters':
    case 'labels':
      throw new Error(`the ${setting.kind} of a group have no flag`)
  }
}

/** Parses the delays between attempts: `1s..10m`, or `1s,1m,1h`. */
export function parseRetry(text: string): RetryDelays {
  const [first, max, ...more] = text.split('..')
  if (max === undefined) return { delaysMs: text.split(',').map(parseDelayMs) }
  if (more.length > 0) throw new InvalidArgumentError('Use two delays, such as 1s..10m, or a list, such as 1s,1m,1h.')
  return { firstMs: parseDelayMs(first!), maxMs: parseDelayMs(max) }
}

function parseDelayMs(text: string): number {
  return /^\s*0+\s*$/.test(text) ? 0 : parseAgeMs(text)
}

function parsePriorities(text: string): readonly number[] {
  if (/^\d(,\d)*$/.test(text)) return text.split(',').map(Number)
  throw new InvalidArgumentError('Use digits with commas between them, one for each filter, such as 9,0.')
}

/** Parses a rate such as `30/1m`; `none` is false. */
export function parseRateOption(text: string): Rate | false {
  return (
    parseRate(text) ?? refuse('Use a number and a time, such as 30/1m or 300/1h; for cost, 200000/1m@250; or none.')
  )
}

function refuse(advice: string): never {
  throw new InvalidArgumentError(advice)
}

/** Parses a count, or 0 for no limit. */
export function parseLimit(text: string): number {
  return /^0+$/.test(text) ? 0 : parseCount(text)
}

/** Parses a limit; `none`, and the words that a terminal gets for it, are false. */
export function parseLimitOrNone(text: string): number | false {
  if (text === 'no limit' || text === 'none') return false
  return parseLimit(text) || refuse('To stop the work, pause the queue, group or tenant. For no limit, use none.')
}
