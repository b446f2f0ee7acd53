import { isDate } from 'node:util/types'
import type {
  CancelResult,
  ConsumerInfo,
  DeadLetterInfo,
  GroupInfo,
  LogPosition,
  MessageCount,
  MessageInProgress,
  PurgeResult,
  RedriveResult,
  SeekResult,
  SomeGroupSettings,
  WaitingMessageInfo,
} from '@gomq/api'
import type { GroupSettings, TenantChange, TenantInfo } from '@gomq/protocol'
import { validateTenantChange } from '@gomq/protocol'
import { type TemporalTime, type Time, withoutTemporal } from '../../options/temporal.js'
import { type AdminCalls, type DryRunOptions, type Outcome, optionsOf, signalOnly } from '../admin-calls.js'
import type { CallOptions } from '../admin-transport.js'

/** A place in the log: its end, its start, an offset, or a time as a `Date` or in milliseconds since 1970. */
export type Position = 'new' | 'earliest' | Date | TemporalTime | { readonly offset: number } | { readonly time: Time }

/** The settings of a group to change. Those that are left out stay as they are. */
export interface SetGroupOptions extends SomeGroupSettings, CallOptions {
  /** Where a new group begins; `'new'` by default. It does not move an existing group. */
  readonly from?: Position | undefined
  /** Whether nothing is delivered. */
  readonly isPaused?: boolean | undefined
  /** For a queue: pins the given settings, as `queue.set` does. */
  readonly pin?: boolean | undefined
  /** For a queue: settings to unpin first, as `queue.unpin` does. */
  readonly unpin?: readonly (keyof GroupSettings)[] | undefined
}

/** The messages of a group that a change is for. */
export interface MessageSelectionOptions extends DryRunOptions {
  /** At most 10,000 offsets. Left out: all messages in the state that the change is for. An empty list: none. */
  readonly offsets?: readonly number[] | undefined
}

/** The tenants to list. */
export interface TenantsOptions extends CallOptions {
  /** Only this tenant, even if it has no messages. */
  readonly tenant?: string | undefined
  /** Only tenants with this text in their name. */
  readonly contains?: string | undefined
  /** Whether to list only paused tenants. */
  readonly paused?: boolean | undefined
  readonly limit?: number | undefined
}

/** Consumer groups and their messages. A method with a name throws `NO_SUCH_GROUP` if there is no such group. */
export class GroupsAdmin {
  readonly #calls: AdminCalls

  /** @ignore */
  constructor(calls: AdminCalls) {
    this.#calls = calls
  }

  /** The groups that you may see, with their counts, by name. */
  list(options?: CallOptions): AsyncIterableIterator<GroupInfo> {
    return this.#calls.list('listGroups', {}, options)
  }

  /** A group with its settings, its counts and its consumers. */
  get(name: string, options?: CallOptions): Promise<GroupInfo & { readonly memberList: readonly ConsumerInfo[] }> {
    return this.#calls.one('listGroups', { name }, options) as ReturnType<GroupsAdmin['get']>
  }

  /** Makes a group, which needs `filters`, or changes the given settings of one. */
  async set<IsDry extends boolean = false>(
    name: string,
    settings: SetGroupOptions & DryRunOptions<IsDry>,
  ): Promise<Outcome<IsDry, GroupInfo>> {
    const options = { ...optionsOf(settings), from: logPositionOf(settings?.from) }
    return await this.#calls.change('setGroup', { name }, options)
  }

  /** Stops the delivery of messages. Consumers finish those that they have. */
  async pause(name: string, options?: CallOptions): Promise<GroupInfo> {
    return await this.#calls.call('setGroup', { name, isPaused: true }, signalOnly(options))
  }

  /** Continues the delivery of messages. */
  async resume(name: string, options?: CallOptions): Promise<GroupInfo> {
    return await this.#calls.call('setGroup', { name, isPaused: false }, signalOnly(options))
  }

  /**
   * Moves a group: every message from `to` on is delivered, even if it was delivered before or is a dead letter.
   * Earlier messages that are unfinished are dropped.
   */
  seek(name: string, to: Position, options?: DryRunOptions): Promise<SeekResult> {
    return this.#calls.call('seekGroup', { name, to: logPositionOf(to) as LogPosition }, options)
  }

  /**
   * Drops all unfinished messages of a group: its lag, its retries, and the running messages, whose handlers get
   * their signal. A handler that ignores it may run beside the next job of its key. Dead letters stay, and so do
   * delayed messages that are not due yet.
   */
  purge(name: string, options?: DryRunOptions): Promise<PurgeResult> {
    return this.#calls.call('purgeGroup', { name }, options)
  }

  /**
   * Removes a group that has no consumers, and returns it as it was. Its messages stay in their topics, unless a
   * policy has kept them only for this group. A queue is removed with its jobs and its schedules.
   */
  delete<IsDry extends boolean = false>(
    name: string,
    options?: DryRunOptions<IsDry>,
  ): Promise<Outcome<IsDry, GroupInfo>> {
    return this.#calls.change('deleteGroup', { name }, options)
  }

  /** The messages that consumers have, by offset. */
  inProgress(name: string, options?: CallOptions): AsyncIterableIterator<MessageInProgress> {
    return this.#calls.list('listInProgress', { name }, options)
  }

  /** The messages that have failed and wait for a retry, by offset. */
  waiting(name: string, options?: CallOptions): AsyncIterableIterator<WaitingMessageInfo> {
    return this.#calls.list('listWaiting', { name }, options)
  }

  /** The dead letters that can be redriven, by offset. */
  deadLetters(name: string, options?: CallOptions): AsyncIterableIterator<DeadLetterInfo> {
    return this.#calls.list('listDeadLetters', { name }, options)
  }

  /** The tenants that have messages, limits of their own or a pause, the busiest first: 100, or `limit` up to 1,000. */
  async tenants(name: string, options?: TenantsOptions): Promise<readonly TenantInfo[]> {
    return (await this.#calls.call('listTenants', { name }, options)).items
  }

  /** Overrides the group's limits for one tenant, or pauses it. Returns the tenant as it is now. */
  async setTenant(name: string, tenant: string, change: TenantChange & CallOptions): Promise<TenantInfo> {
    // JSON would turn Infinity into null, which has a meaning.
    validateTenantChange({ inWorkMax: change?.inWorkMax })
    return await this.#calls.call('setTenant', { name, tenant }, change)
  }

  /** Forgets what a tenant has used of its rate, or with null what the group has used of its own. */
  async resetUsed(name: string, tenant: string | null, options?: CallOptions): Promise<{ readonly cleared: number }> {
    return await this.#calls.call('resetUsed', { name }, { ...signalOnly(options), tenant })
  }

  /** Delivers the messages of dead letters again, as if they were new. */
  redrive(name: string, options?: MessageSelectionOptions): Promise<RedriveResult> {
    return this.#calls.call('redrive', { name }, options)
  }

  /** Discards dead letters for good. */
  discard(name: string, options?: MessageSelectionOptions): Promise<MessageCount<'discarded'>> {
    return this.#calls.call('discard', { name }, options)
  }

  /** Delivers messages that wait for a retry now. */
  retry(name: string, options?: MessageSelectionOptions): Promise<MessageCount<'retried'>> {
    return this.#calls.call('retryNow', { name }, options)
  }

  /**
   * Cancels the messages at `offsets` that the group has not started, or else all that wait for a retry. They are not
   * delivered again, and do not become dead letters.
   */
  cancel(name: string, options?: MessageSelectionOptions): Promise<CancelResult> {
    return this.#calls.call('cancelRetries', { name }, options)
  }
}

/** A position as JSON has it. The broker checks it. */
function logPositionOf(position: Position | undefined): LogPosition | undefined {
  const { time } = withoutTemporal({ time: (position as { readonly time?: Time } | undefined)?.time ?? position })
  return isDate(time) ? { time: time.getTime() } : (position as LogPosition | undefined)
}
