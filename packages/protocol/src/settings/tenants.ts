import { GomqError } from '../errors.js'
import { GROUP_IN_WORK_MAX } from '../limits.js'
import { shown } from '../text/shown-value.js'
import { decodeUtf8, encodeUtf8, isUtf8, utf8Bytes } from '../wire/utf8.js'
import { fromRateField, type Rate, rateField, validateRate } from './rate.js'
import { checkFields, checkWhole } from './setting-checks.js'

/** Longest name of a tenant, in bytes. Longer keys and topic levels are shortened. */
export const TENANT_BYTES_MAX = 256

/** Most tenants in one list. */
export const TENANTS_LISTED_MAX = 1_000

/** Highest topic level that can name tenants. */
const TOPIC_LEVEL_MAX = 64

/** What a tenant of a group is, and the limits of each tenant. */
export interface TenantSettings {
  /** `'key'`: the key of a message names its tenant. `{ topicLevel: 2 }`: `acme` in `exports/acme` does. */
  readonly by: 'key' | { readonly topicLevel: number }
  /** How many messages of one tenant all consumers together work on at a time. Missing: any number. */
  readonly inWorkMax?: number | undefined
  /** How many messages of one tenant are delivered in a time. Missing: any number. */
  readonly rate?: Rate | undefined
}

/** Changes the limits of one tenant. What is left out stays as it is; null returns to the setting of the group. */
export interface TenantChange {
  /** Whether the tenant gets no messages. `false` also ends a pause that a handler has asked for. */
  readonly isPaused?: boolean | undefined
  /** Replaces `tenants.inWorkMax`; false: any number. */
  readonly inWorkMax?: number | false | null | undefined
  /** Replaces `tenants.rate`, and inherits a `costPerJob` that it leaves out; false: any number. */
  readonly rate?: Rate | false | null | undefined
}

/** A tenant of a group. Times are in milliseconds since 1970. */
export interface TenantInfo {
  readonly name: string
  /** Number of its messages that consumers have. */
  readonly inWork: number
  /** Number of its messages that wait for their turn. Those that wait for the time of a retry are not counted. */
  readonly queued: number
  /** When the oldest of them was stored; null: there are none. */
  readonly oldestAt: number | null
  /**
   * What they wait for: the end of a `pause`, capacity below the tenant's `limit`, its `rate`, earlier messages with
   * their `key`, or only a free `consumer`. Null: there are none.
   */
  readonly waitsFor: 'pause' | 'limit' | 'rate' | 'key' | 'consumer' | null
  /** The limit that applies to this tenant; 0: none. */
  readonly inWorkMax: number
  /** The rate that applies to this tenant; null: none. */
  readonly rate: Rate | null
  /** Whether one of the two was set for this tenant alone. */
  readonly hasOwnLimits: boolean
  /** Whether it is paused until somebody resumes it. */
  readonly isPaused: boolean
  /** The end of a pause requested by a handler; null: there is none. */
  readonly pausedUntil: number | null
  /** Only if its rate counts cost or is a quota: the cost or the starts in the last `perMs`. It can exceed `count`. */
  readonly used?: number | undefined
  /** Only while a rate of cost, its own or the group's, lets none of its messages start: when the next may. */
  readonly heldUntil?: number | undefined
  /**
   * Only if the oldest waits for a cause that {@link waitsFor} has no name for: the broker's `memory` or `disk`, or the
   * `rate` of the whole group.
   */
  readonly heldBy?: 'memory' | 'disk' | 'rate' | undefined
}

/** The tenant of a message. It is the empty name if the message has no key, or its topic has no such level. */
export function tenantOf(by: TenantSettings['by'], topic: string, key: string | Uint8Array | null): string {
  if (by !== 'key') return shortTenant(topic.split('/', by.topicLevel)[by.topicLevel - 1] ?? '')
  if (key === null || typeof key === 'string') return shortTenant(key ?? '')
  if (isUtf8(key, 0, key.byteLength)) return shortTenant(decodeUtf8(key))
  return shortTenant(`0x${key.toHex()}`)
}

/** A name within {@link TENANT_BYTES_MAX}. The end of a longer one is replaced by a hash, so that names stay apart. */
export function shortTenant(name: string): string {
  if (3 * name.length <= TENANT_BYTES_MAX || utf8Bytes(name) <= TENANT_BYTES_MAX) return name
  const bytes = encodeUtf8(name)
  // FNV-1a
  let hash = 0x811c_9dc5
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x0100_0193)
  let end = TENANT_BYTES_MAX - 9
  while ((bytes[end]! & 0xc0) === 0x80) end--
  return `${decodeUtf8(bytes.subarray(0, end))}~${(hash >>> 0).toString(16).padStart(8, '0')}`
}

/** Checks the setting `tenants` by itself. @throws GomqError INVALID_ARGUMENT */
export function validateTenants(tenants: TenantSettings): void {
  checkFields('tenants', tenants, ['by', 'inWorkMax', 'rate'], "{ by: 'key', inWorkMax: 5 }")
  const { by, inWorkMax, rate } = tenants as Omit<TenantSettings, 'rate'> & TenantChange
  if (by !== 'key') {
    checkFields('tenants.by', by, ['topicLevel'], "{ topicLevel: 2 }, or 'key'")
    checkWhole('tenants.by.topicLevel', by.topicLevel, 1, TOPIC_LEVEL_MAX, '; in exports/acme, acme is level 2')
  }
  if (inWorkMax != null) checkWhole('tenants.inWorkMax', inWorkMax, 0, GROUP_IN_WORK_MAX, ', or left out for no limit')
  if (rate != null && rate !== false) validateRate('tenants.rate', rate)
}

/** @throws GomqError INVALID_ARGUMENT */
export function validateTenantChange(change: TenantChange): void {
  checkFields('the change of a tenant', change, ['inWorkMax', 'rate', 'isPaused'], '{ inWorkMax: 20 }')
  const { inWorkMax, rate, isPaused } = change
  if (inWorkMax != null && inWorkMax !== false) checkWhole('inWorkMax', inWorkMax, 0, GROUP_IN_WORK_MAX)
  if (rate != null && rate !== false) validateRate('rate', rate)
  if (isPaused !== undefined && typeof isPaused !== 'boolean')
    throw new GomqError('INVALID_ARGUMENT', `isPaused is ${shown(isPaused)}; it must be true or false`)
}

/**
 * Refuses tenants that cannot work together with these other settings of the group.
 * @throws GomqError INVALID_ARGUMENT
 */
export function checkTenantsFit({ by, inWorkMax }: TenantSettings, filters: readonly string[], orderBy: string): void {
  if (by === 'key') {
    if (orderBy !== 'key' || (inWorkMax ?? 0) <= 1) return
    throw new GomqError(
      'INVALID_ARGUMENT',
      `with orderBy 'key' a key has one message in work at a time, so a tenant by 'key' cannot have ${inWorkMax}; leave out orderBy, or name the tenants by a topic level`,
    )
  }
  const all = filters.map((filter) => filter.split('/'))
  const names = new Set(all.map((levels) => levels[by.topicLevel - 1] ?? (levels.at(-1) === '#' ? '#' : undefined)))
  const [name] = names
  // Filters without a wildcard name their tenants one by one, and other workers may add more.
  const hasWildcard = filters.some((filter) => /[+#]/.test(filter))
  if (names.size > 1 || name === '+' || name === '#' || (name !== undefined && !hasWildcard)) return
  const why = name === undefined ? 'no topic of the group has this level' : `it is ${shown(name)} in all its topics`
  throw new GomqError(
    'INVALID_ARGUMENT',
    `topic level ${by.topicLevel} cannot tell the group's tenants apart: ${why} (${shown(filters.join(', '))}); levels count from 1, so in exports/acme, acme is level 2`,
  )
}

/** Tenants on the wire and on disk: the topic level or 0 for the key, `inWorkMax`, and the rate. Empty: no tenants. */
export function tenantsField(tenants: TenantSettings | false): number[] {
  if (tenants === false) return []
  const { by, inWorkMax, rate } = tenants
  return [by === 'key' ? 0 : by.topicLevel, inWorkMax ?? 0, ...rateField(rate ?? false)]
}

/** The reverse of {@link tenantsField}. The values are not checked. */
export function fromTenantsField([topicLevel, inWorkMax, ...rest]: readonly unknown[]): TenantSettings | false {
  if (topicLevel === undefined) return false
  const rate = fromRateField(rest)
  const by = topicLevel === 0 ? 'key' : { topicLevel }
  return { by, ...(inWorkMax !== 0 && { inWorkMax }), ...(rate && { rate }) } as TenantSettings
}
