import type { EngineOptions } from '../engine-options.js'
import { BUDGET_RESERVE_SHARE, GROUP_WORK_SHARE, HELD_SHARE } from '../limits.js'
import type { CommittedState } from '../state/committed-state.js'
import type { EngineStats } from '../state/engine-stats.js'
import { SharedMemory } from '../state/shared-memory.js'
import { defaultCountMax, LIMIT_KEYS, TABLES, type TableName } from '../state/tables.js'
import { type SharedUsage, sumOf, type TableUsage, UsageByUser } from '../state/usage-by-user.js'
import { UsageByAccount } from '../state/users/signed-user.js'
import { TableCapacity, type TableCapacityPort } from './table-capacity.js'

type TableOverLimit = Parameters<NonNullable<EngineOptions['outbox']['tableOverLimit']>>[0]

/** The memory for what clients can make the broker hold, and the capacity of each table in it. */
export class MemoryBudget {
  readonly capacities: Readonly<Record<TableName, TableCapacity>>
  /** The table of jobs with the ended ones. These take what is free, and are forgotten when another entry needs it. */
  readonly keptJobs: TableCapacity
  /** The open connections and subscriptions, and the callers that wait for jobs. The log does not have them. */
  readonly connections: UsageByUser = new UsageByAccount()
  readonly subscriptions: UsageByUser = new UsageByAccount()
  readonly waits: UsageByUser = new UsageByUser()
  /** For the unfinished messages and backlogs of groups. A group that has filled its part reads no further. */
  readonly groupWork: SharedMemory
  /** For the QoS 0 messages that wait for subscriptions. @internal */
  readonly heldMessages: SharedMemory
  readonly #state: CommittedState
  readonly #all: readonly TableCapacity[]
  /** The tables are full when they take this many bytes together. */
  readonly #bytesMax: number

  constructor(
    limits: EngineOptions['limits'],
    state: CommittedState,
    log: Pick<TableCapacityPort, 'logEndOffset' | 'highWatermark'>,
  ) {
    const { budgetBytes = Number.POSITIVE_INFINITY } = limits
    this.#state = state
    this.#bytesMax = (1 - BUDGET_RESERVE_SHARE) * budgetBytes
    this.groupWork = new SharedMemory(GROUP_WORK_SHARE * budgetBytes)
    this.heldMessages = new SharedMemory(HELD_SHARE * budgetBytes)
    const depthWith = (bytes: number) =>
      (this.#usedBytes + bytes - this.#bytesMax) / (BUDGET_RESERVE_SHARE * budgetBytes)
    const port: TableCapacityPort = { ...log, budgetBytes, depthWith }
    const capacity = (
      name: TableName,
      held: TableUsage | SharedUsage,
      own = port,
      countMax = limits[LIMIT_KEYS[name]],
    ) => new TableCapacity(TABLES[name], countMax ?? defaultCountMax(TABLES[name], budgetBytes), held, own)
    const { sessions, durables } = state
    const withDurables: SharedUsage = {
      get count() {
        return sessions.count
      },
      get extraBytes() {
        return sessions.extraBytes + durables.bytes
      },
      // The extra bytes are shared out evenly.
      of(holder) {
        const { count } = sessions.holders.of(holder)
        return { count, extraBytes: count && (this.extraBytes * count) / this.count }
      },
      ofSigned: (user) => sumOf(sessions.holders.ofSigned(user), durables.holders.of(user)),
      users: () => sessions.holders.users(),
    }
    const withIndex = (held: SharedUsage): SharedUsage => ({
      get count() {
        return held.count
      },
      get extraBytes() {
        return held.extraBytes + state.jobs.scatteredBytes
      },
      of: (user) => held.of(user),
      users: () => held.users(),
    })
    this.capacities = {
      jobs: capacity('jobs', withIndex(state.jobs.lasting)),
      delays: capacity('delays', state.delays.holders),
      ids: capacity('ids', state.dedupeIds.holders),
      retained: capacity('retained', state.retained),
      sessions: capacity('sessions', withDurables),
      producers: capacity('producers', state.producerOwners.holdings),
      keys: capacity('keys', state.producers.held.keys),
      groups: capacity('groups', state.groups),
      schedules: capacity('schedules', state.schedules),
      connections: capacity('connections', this.connections, port, limits.connectionsMax ?? Number.POSITIVE_INFINITY),
      subscriptions: capacity('subscriptions', this.subscriptions),
      waits: capacity('waits', this.waits),
    }
    this.#all = Object.values(this.capacities)
    this.keptJobs = capacity('jobs', withIndex(state.jobs.kept), {
      ...port,
      depthWith: (bytes) => depthWith(bytes + this.keptJobs.bytes - this.capacities.jobs.bytes),
    })
  }

  /** How full all tables are together: at 1 refusals begin. @internal */
  get fill(): number {
    return this.#usedBytes / this.#bytesMax
  }

  /** For people and metrics. `memoryFill` is that of the fullest table or of all together: at 1 refusals begin. */
  get stats(): Readonly<Record<string, number>> {
    if (!Number.isFinite(this.#bytesMax)) return {}
    const memoryUsedBytes = this.#usedBytes
    const memoryFill = Math.max(this.fill, ...this.#all.map((capacity) => capacity.memoryFill))
    return { memoryBudgetBytes: Math.floor(this.#bytesMax), memoryUsedBytes, memoryFill } satisfies EngineStats
  }

  /** The tables that hold more than their limit, with their inherited entries. */
  *overLimit(): Generator<TableOverLimit> {
    const { jobs, producers } = this.#state
    const stored: Partial<Record<string, TableUsage>> = {
      jobs: { count: jobs.count, extraBytes: jobs.lasting.extraBytes },
      producers: sumOf(producers.held.producers, producers.inherited.producers),
      keys: sumOf(producers.held.keys, producers.inherited.keys),
    }
    for (const [table, capacity] of Object.entries(this.capacities)) {
      const held = stored[table] ?? capacity.held
      if (capacity.fillOf(held) > 1)
        yield { table, count: held.count, countMax: capacity.countMax, option: capacity.table.option }
    }
  }

  get #usedBytes(): number {
    let bytes = this.groupWork.bytes + this.heldMessages.bytes
    for (const capacity of this.#all) bytes += capacity.bytes
    return bytes
  }
}
