import { GomqError } from '@gomq/protocol'
import { tableFull } from '../connections/fenced-request.js'
import { SIGNED_USER_ENTRIES_MIN, SIGNED_USER_SHARE_MAX, TABLE_FLOOR_SHARE, TABLE_RESERVE_SHARE } from '../limits.js'
import { countWithin, defaultCountMax, type Table } from '../state/tables.js'
import { type SharedUsage, sumOf, type TableUsage } from '../state/usage-by-user.js'
import { signedUserOf, UsageByAccount } from '../state/users/signed-user.js'
import { reserveDepthOf, TableReserve } from './table-reserve.js'

/** What a {@link TableCapacity} needs from the budget and the log. */
export interface TableCapacityPort {
  /** Memory for all tables; infinity: there is no limit. */
  readonly budgetBytes: number
  /** How far all tables would reach into the reserve with these further bytes; up to 0: not at all, 1: to its end. */
  depthWith(bytes: number): number
  logEndOffset(): number
  highWatermark(): number
}

/** Entries that a request has appended from `offset` on. */
interface Coming extends TableUsage {
  readonly user: string | null
  readonly offset: number
}

/**
 * Decides whether a table takes more entries. It is full at its limit of entries, at its share of the budget, or when
 * all tables together have used up the budget. Beyond that lies its {@link TableReserve}.
 */
export class TableCapacity {
  readonly table: Table
  readonly countMax: number
  /** Infinity if an option allows more entries than fit into the table's share. The operator has then decided. */
  readonly bytesMax: number
  readonly #used: TableUsage | SharedUsage
  readonly #ownBytes: number
  readonly #port: TableCapacityPort
  readonly #pending = new UsageByAccount()
  #requests: Coming[] = []
  /** Undefined: the table does not know its users. */
  readonly #reserve: TableReserve | undefined

  constructor(table: Table, countMax: number, used: TableUsage | SharedUsage, port: TableCapacityPort) {
    this.table = table
    this.countMax = countMax
    this.#used = used
    this.#port = port
    this.#reserve = 'of' in used ? new TableReserve(used, (usage) => this.fillOf(usage)) : undefined
    const { budgetBytes } = port
    const isRaised = countMax > this.#fittingCount && countMax !== defaultCountMax(table, budgetBytes)
    this.bytesMax = isRaised ? Number.POSITIVE_INFINITY : table.share * budgetBytes
    this.#ownBytes = Number.isFinite(budgetBytes) ? (table.ownShare ?? 0) * budgetBytes : 0
  }

  /** At least the limit that earlier releases had with plenty of memory, so it holds for inherited entries. */
  get fixedCountMax(): number {
    return Math.max(this.countMax, this.table.formerCountMax ?? this.table.countMax)
  }

  /** The entries that count towards the limit. */
  get held(): TableUsage {
    return this.#used
  }

  /** The memory that counts towards the budget. A table far above its limit must leave capacity for its consumers. */
  get bytes(): number {
    const share = this.table.share * (Number.isFinite(this.bytesMax) ? 1 + TABLE_RESERVE_SHARE : 1)
    return Math.min(this.#sharedOf(this.#used), share * this.#port.budgetBytes - this.#ownBytes)
  }

  /** The share of the table's memory that its entries take. */
  get memoryFill(): number {
    return this.#memoryFillOf(this.#used)
  }

  /** How full the table is: 1 at its own limit. */
  get fill(): number {
    return this.fillOf(this.#used)
  }

  /** The share of the table that these entries take. */
  fillOf(usage: TableUsage): number {
    return Math.max(usage.count / this.countMax || 0, this.#memoryFillOf(usage))
  }

  /**
   * Why the table does not take more entries of a user; undefined: it does.
   * @param unseen  number of entries that the table does not show yet
   */
  refusalOf(user: string | null, added: TableUsage, unseen = 0): GomqError | undefined {
    const total = this.totalWith({ count: added.count + unseen, extraBytes: added.extraBytes })
    const depth = this.depthOf(total)
    if (this.admits(user, added, depth)) return signedUserOf(user) && this.#refusalOfSigned(user!, added)
    const message = this.messageOf(user, total)
    return this.fillOf(added) > 1 ? new GomqError('LIMIT_EXCEEDED', message) : tableFull(message, this.table.subcode)
  }

  #refusalOfSigned(user: string, added: TableUsage): GomqError | undefined {
    const held = 'of' in this.#used ? this.#used.ofSigned?.(user) : undefined
    const own = held && sumOf(sumOf(held, this.#pending.ofSigned(user)), added)
    if (!own || own.count <= SIGNED_USER_ENTRIES_MIN || this.fillOf(own) <= SIGNED_USER_SHARE_MAX) return undefined
    return tableFull(
      `the user ${JSON.stringify(user)} would have ${own.count} ${this.table.what}, which is more than its share; ${this.table.advice}`,
      this.table.subcode,
    )
  }

  /** Whether the user holds so little that it may add these entries at this depth of the reserve. */
  admits(user: string | null, added: TableUsage, depth: number): boolean {
    return depth <= 0 || this.#reserve?.admits(user, sumOf(this.#pending.of(user), added), depth) === true
  }

  /** Whether these entries fit without the reserve, so that no user would be refused. */
  fits(added: TableUsage): boolean {
    return this.depthOf(this.totalWith(added)) <= 0
  }

  /**
   * Like {@link refusalOf}, for entries that the table shows only when they have committed. They count until then, if
   * the caller appends them at once. A second call before the append replaces the first.
   */
  book(user: string | null, added: TableUsage, unseen = 0): GomqError | undefined {
    const refusal = this.refusalOf(user, added, unseen)
    if (refusal !== undefined) return refusal
    this.#requests.push({ user, count: added.count, extraBytes: added.extraBytes, offset: this.#port.logEndOffset() })
    this.#pending.add(user, added.count, added.extraBytes)
    return undefined
  }

  /** Counts a change that the table does not show yet. The caller takes it back when the table does. */
  expect(user: string | null, count: number, extraBytes: number): void {
    this.#pending.add(user, count, extraBytes)
  }

  /** Whether the table is beyond its limit. */
  get isFull(): boolean {
    return this.depthOf(sumOf(this.#used, this.#pending)) > 0
  }

  /** The entries with those that are expected, and with these. */
  totalWith(added: TableUsage): TableUsage {
    this.#forgetCommitted()
    return sumOf(sumOf(this.#used, this.#pending), added)
  }

  /** How far these entries reach into the reserve; up to 0: not at all. A nearly empty table ignores the others. */
  depthOf(total: TableUsage): number {
    return this.#depthOf(total, this.fillOf(total))
  }

  /** Like {@link depthOf}, but ignores a limit of entries that is lower than the memory allows. */
  memoryDepthOf(total: TableUsage): number {
    return this.#depthOf(total, this.memoryShareOf(total))
  }

  /** Like {@link fillOf}, but ignores a limit of entries that is lower than the memory allows. */
  memoryShareOf(usage: TableUsage): number {
    return Number.isFinite(this.bytesMax) ? this.#memoryFillOf(usage) : this.fillOf(usage)
  }

  #depthOf(total: TableUsage, fill: number): number {
    const own = reserveDepthOf(fill)
    const bytes = this.#sharedOf(total)
    if (bytes <= TABLE_FLOOR_SHARE * (this.bytesMax - this.#ownBytes)) return own
    return Math.max(own, this.#port.depthWith(bytes - this.#sharedOf(this.#used)))
  }

  #forgetCommitted(): void {
    const requests = this.#requests
    const forget = ({ user, count, extraBytes }: Coming) => this.#pending.add(user, -count, -extraBytes)
    // Nothing was appended for the last one.
    if (requests.at(-1)?.offset === this.#port.logEndOffset()) forget(requests.pop()!)
    const highWatermark = this.#port.highWatermark()
    let committed = 0
    while (committed < requests.length && requests[committed]!.offset < highWatermark) forget(requests[committed++]!)
    if (committed > 0) this.#requests = requests.slice(committed)
  }

  #bytesOf({ count, extraBytes }: TableUsage): number {
    return count * this.table.entryBytes + extraBytes
  }

  #memoryFillOf(usage: TableUsage): number {
    return Math.max(this.#bytesOf(usage) / this.bytesMax, usage.extraBytes / (this.bytesMax - this.#ownBytes))
  }

  /** The table's own part takes no names and the like, because these are on the heap. */
  #sharedOf({ count, extraBytes }: TableUsage): number {
    return Math.max(0, count * this.table.entryBytes - this.#ownBytes) + extraBytes
  }

  /** Number of entries that fit into the table's share for all of their life. */
  get #fittingCount(): number {
    const { entryBytes, laterBytes = 0 } = this.table
    return countWithin({ ...this.table, entryBytes: entryBytes + laterBytes }, this.#port.budgetBytes)
  }

  /** Says which limit these entries exceed, and what to do. */
  messageOf(user: string | null, total: TableUsage, what: string = this.table.what): string {
    const { advice, option } = this.table
    const [bytes, bytesMax] = [this.#sharedOf(total), this.bytesMax - this.#ownBytes]
    const limit =
      total.count > this.countMax
        ? `and ${this.countMax} is the limit`
        : bytes > bytesMax
          ? `in ${bytes} bytes of memory, and ${Math.floor(bytesMax)} is the limit`
          : `and its tables have used up the memory for them`
    const used = this.#used
    const own = user !== null && 'of' in used ? `; ${used.of(user).count} are of this user` : ''
    const fitting = countWithin(this.table, this.#port.budgetBytes)
    const raise =
      total.count > this.countMax ? `a higher ${option}` : `${option} above ${fitting} or more memory (--memory-bytes)`
    return `the broker would keep ${total.count} ${what}, ${limit}${own}; ${advice}, or start the broker with ${raise}`
  }
}
