import { durationText, type GroupInfo, type SomeGroupSettings } from '@gomq/api'
import { deadLetterTopicOf, isOfQueue, isQuota } from '@gomq/protocol'
import { COUNT, DURATION, type Unit } from '../amounts.js'
import { amountOf, type Fields, type Setting } from './setting.js'

type Name = Exclude<keyof SomeGroupSettings, 'labels'>
type Settings = { readonly [N in Name]: Setting<GroupInfo, SomeGroupSettings[N] | undefined> }
type Rate = NonNullable<GroupInfo['rate']>

const NO_LIMIT = 'no limit'

/** The compiler asks for a row when the protocol gets a new setting. */
const SETTINGS: Settings = {
  filters: {
    title: 'Source',
    hint: 'Topic filters, with commas between them.',
    read: (fields, { filters }) => {
      // A list is ambiguous if a filter has a comma, so such a list is JSON.
      const was = /,|^\[|^\s|\s$/m.test(filters.join('\n')) ? JSON.stringify(filters) : filters.join(', ')
      return fields.text('Topics', was, filtersOf, 'orders/#, mail')
    },
  },
  priorities: {
    title: 'Priorities',
    hint: 'One for each filter. The highest goes first.',
    read: (fields, { priorities }) =>
      fields.text('Topic priorities', priorities.join(', '), (text) => amountsOf(text, /[\s,]+/, COUNT), '9, 0'),
  },
  inWorkMax: {
    title: 'Concurrency',
    hint: 'For all workers together. In code: inWorkMax.',
    read: (fields, { inWorkMax }) => readConcurrency(fields, 'Global concurrency', inWorkMax),
  },
  rate: {
    title: 'Rate',
    hint: 'By default, starts are spread evenly, but a number of jobs for more than an hour can be used at once. With a cost per job, the limit counts cost.',
    read: (fields, { rate }) => readRate(fields, 'Rate', 'rate', rate),
  },
  ratePerSec: {
    title: 'Rate per second',
    hint: 'A simpler limit on starts.',
    read: (fields, { ratePerSec }) => fields.limit('Max per second', ratePerSec, 'starts'),
  },
  tenants: { title: 'Tenants', hint: 'They take turns, and each has these limits.', read: readTenants },
  maxAttempts: {
    title: 'Attempts',
    hint: 'Including the first one.',
    read: (fields, { maxAttempts }) => fields.count('Max attempts', maxAttempts, 'times'),
  },
  retry: { title: 'Retries', hint: 'The wait after a failed attempt.', read: readRetry },
  maxInterruptions: {
    title: 'Interruptions',
    hint: 'Counts lost workers apart from failed attempts.',
    read: (fields, { maxInterruptions }) =>
      fields.count('Max interruptions', maxInterruptions, 'times', 'off') ?? false,
  },
  ackTimeoutMs: {
    title: 'Lost workers',
    hint: 'A worker that is silent for this long loses its work.',
    read: (fields, { ackTimeoutMs }) => fields.duration('Ack timeout', ackTimeoutMs),
  },
  keep: { title: 'History', hint: 'The oldest finished jobs are removed first.', read: readKeep },
  deadLetterTopic: {
    title: 'Final failures',
    hint: 'A topic that gets a copy of each.',
    read: (fields, { name, deadLetterTopic: topic }) => {
      if (!isOfQueue(name)) return fields.text('Dead-letter topic', topic, String, 'dead/mail')
      const own = deadLetterTopicOf(name)
      return fields.text('Copy dead jobs to', topic === own ? '' : topic, String, 'dead/mail', 'none') ?? own
    },
  },
  orderBy: {
    title: 'Order',
    hint: 'Messages with the same key can run one by one. The topic can stand for a missing key.',
    read: (fields, { orderBy = 'none' }) => fields.choice('Order by', orderBy, ['none', 'key', 'keyOrTopic']),
  },
  idleExpirySec: {
    title: 'Expiry',
    hint: 'Deletes the group when it has no consumer.',
    read: (fields, { idleExpirySec }) =>
      (fields.duration('Delete when idle for', 1000 * idleExpirySec || undefined, 'never') ?? 0) / 1000,
  },
  mqttErrors: {
    title: 'MQTT',
    hint: 'For a message that a subscriber refuses.',
    read: (fields, { mqttErrors = 'discard' }) =>
      fields.choice('On MQTT consumer errors', mqttErrors, ['discard', 'retry']),
  },
  storeQos0: {
    title: 'Devices',
    hint: 'Workers get only stored messages.',
    read: (fields, { storeQos0, qos0TtlMs }) => {
      const byDefault = qos0TtlMs === undefined ? [] : ['for an hour']
      const now = byDefault[0] ?? (storeQos0 ? 'on' : 'off')
      return fields.choice('Store QoS 0', now, [...byDefault, 'off', 'on']) === 'on'
    },
  },
  events: {
    title: 'Events',
    hint: 'Lets programs follow what happens to jobs.',
    read: (fields, { events }) => fields.choice('Publish events', events ? 'on' : 'off', ['off', 'on']) === 'on',
  },
  owner: {
    title: 'Access',
    hint: 'A user or a role.',
    read: (fields, { owner }) => fields.text('Owner', owner ?? '', String, 'ann', 'none') ?? false,
  },
}

/** The settings that apply to a group, or to a queue. */
export function settingsOf(group: GroupInfo): Readonly<Record<string, Setting<GroupInfo, unknown>>> {
  const hidden: Name[] = isOfQueue(group.name)
    ? ['filters', 'priorities', 'orderBy', 'idleExpirySec', 'mqttErrors', 'storeQos0']
    : ['events']
  // A limit that was set through the queue's group must stay visible.
  if (isOfQueue(group.name) && group.ratePerSec === 0) hidden.push('ratePerSec')
  return Object.fromEntries(Object.entries(SETTINGS).filter(([name]) => !hidden.includes(name as Name)))
}

/** False: no limit. */
export function readConcurrency(fields: Fields, label: string, stored: number | undefined): number | false {
  return fields.limit(label, stored, 'at once')
}

/** False: no limit. @param path  of the rate in the request */
export function readRate(fields: Fields, name: string, path: string, stored: Rate | null | undefined): Rate | false {
  const unit = stored?.costPerJob === undefined ? 'starts' : 'cost'
  const count = fields.at(`${path}.count`).limit(`${name} limit`, stored?.count, unit)
  if (count === false) return false
  const perMs = fields.at(`${path}.perMs`).duration(`${name} period`, stored?.perMs ?? 1000)!
  fields.at(`${path}.burst`)
  // The field of a quota that may be used at once is empty, so that its burst follows its count.
  const isWhole = stored != null && isQuota(stored) && stored.burst === stored.count
  const burst = isWhole
    ? (fields.count(`${name} burst`, undefined, unit, 'the whole limit') ?? count)
    : fields.count(`${name} burst`, stored?.burst, unit, 'default')
  return {
    count,
    perMs,
    burst,
    costPerJob: fields
      .at(`${path}.costPerJob`)
      .count(`${name} cost per job`, stored?.costPerJob, 'prepaid', stored?.costPerJob ? 'as before' : 'none'),
  }
}

function readRetry(fields: Fields, { retry }: GroupInfo): GroupInfo['retry'] {
  const [list, range] = 'delaysMs' in retry ? [retry.delaysMs] : [undefined, retry]
  if (fields.choice('Backoff', list ? 'a list' : 'exponential', ['exponential', 'a list']) === 'exponential')
    return {
      firstMs: fields.at('retry.firstMs').duration('First wait', range?.firstMs)!,
      maxMs: fields.at('retry.maxMs').duration('Longest wait', range?.maxMs)!,
    }
  const was = list?.map(durationText).join(', ') ?? ''
  return {
    delaysMs: fields
      .at('retry.delaysMs')
      .text('Retry after', was, (text) => amountsOf(text, /,/, DURATION), '5s, 1m, 1h')!,
  }
}

function readTenants(fields: Fields, { name, tenants }: GroupInfo): SomeGroupSettings['tenants'] {
  const level = typeof tenants?.by === 'object' ? tenants.by.topicLevel : undefined
  // Each job of a queue names its tenant, so the broker replaces `by`.
  const kinds = isOfQueue(name) ? ['on'] : ['by key', 'by topic level']
  const kind = fields.choice('Use tenants', tenants ? kinds.at(level ? -1 : 0)! : 'off', ['off', ...kinds])
  if (kind === 'off') return false
  return {
    by:
      kind === 'by topic level'
        ? { topicLevel: fields.at('tenants.by.topicLevel').count('Topic level', level, 'from the left')! }
        : 'key',
    inWorkMax: readConcurrency(fields.at('tenants.inWorkMax'), 'Tenant concurrency', tenants?.inWorkMax) || undefined,
    rate: readRate(fields, 'Tenant rate', 'tenants.rate', tenants?.rate) || undefined,
  }
}

function readKeep(fields: Fields, { name, keep }: GroupInfo): SomeGroupSettings['keep'] {
  if (
    fields.choice('Keep', keep ? 'these limits' : 'the defaults', ['these limits', 'the defaults']) === 'the defaults'
  )
    return false
  // A queue keeps each limit that a change leaves out, so an emptied field would remove nothing.
  const emptyOf = (stored: number | undefined) => (isOfQueue(name) && stored !== undefined ? undefined : NO_LIMIT)
  const limitOf = (end: 'done' | 'dead') => {
    const { count, ms } = keep?.[end] ?? {}
    return {
      count: fields.at(`keep.${end}.count`).count(`Max ${end} jobs`, count, 'jobs', emptyOf(count)),
      ms: fields.at(`keep.${end}.ms`).duration(`Keep ${end} jobs for`, ms, emptyOf(ms)),
    }
  }
  return { done: limitOf('done'), dead: limitOf('dead') }
}

function filtersOf(text: string): string[] | undefined {
  try {
    return text.startsWith('[') ? JSON.parse(text) : text.split(/\s*,\s*/)
  } catch {
    return undefined
  }
}

/** The amounts between the separators; undefined if one of them is invalid. */
function amountsOf(text: string, separator: RegExp, unit: Unit): number[] | undefined {
  const amounts = text.split(separator).map((part) => amountOf(part, unit))
  return amounts.every((amount) => amount !== undefined) ? amounts : undefined
}
