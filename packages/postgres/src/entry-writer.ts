import { GomqError, laneOf } from '@gomq/protocol'
import { ROW_SETTING } from './database/migration.js'
import { type Run, type Statement, sql, textsOf } from './database/statement.js'
import type { Tables } from './database/tables.js'
import { type Entry, handlesOf, nameOfEntry, packEntry } from './entry.js'
import { INSERT_BYTES_MAX } from './limits.js'

/** Writes entries into the table `outbox`. */
export class EntryWriter {
  readonly #tables: Tables
  readonly #notifies: boolean

  /** @param notifies  whether the commit wakes the relays */
  constructor(tables: Tables, notifies: boolean) {
    this.#tables = tables
    this.#notifies = notifies
  }

  /**
   * Writes a row for each entry, in order. It is one statement, so it writes all rows or none.
   *
   * @param transactionId  the only transaction in which the rows may be written
   * @throws GomqError LIMIT_EXCEEDED    the entries have more than {@link INSERT_BYTES_MAX}
   * @throws GomqError INVALID_ARGUMENT  that transaction has ended
   */
  async insert(run: Run, entries: readonly Entry[], transactionId?: string): Promise<void> {
    const { outbox, channel } = this.#tables
    const notifying = this.#notifies ? sql`and pg_notify(${channel}, '') is not null` : sql``
    const guard = transactionId && sql`and txid_current()::text = ${transactionId} returning target`
    // As a filter, `set_config` runs just before the defaults and the trigger of its row read the setting.
    const written = await run(sql`insert into ${outbox} (target, entry, cancels)
      select target, decode(packed, 'base64'), format(mark, txid_current())
      from (${rowsOf(entries)}) as given (target, packed, mark, facts)
      where set_config(${ROW_SETTING}, facts, true) is not null ${notifying} ${guard || sql``}`)
    if (guard && written.length === 0)
      throw new GomqError(
        'INVALID_ARGUMENT',
        'the transaction has ended while the schema checked a value, so no job is added; await add and addAll before the commit',
      )
  }
}

/** A query with a row for each entry. Each column is one parameter, because PostgreSQL takes only 65,535. */
function rowsOf(entries: readonly Entry[]): Statement {
  const packed = packAll(entries)
  // PostgreSQL plans a single row faster without arrays.
  const isSingle = entries.length === 1
  const column = (textOf: (entry: Entry) => string) =>
    isSingle ? textOf(entries[0]!) : sql`unnest(${textsOf(entries.map(textOf))})`
  return sql`select ${column(targetOf)}, ${isSingle ? packed : sql`unnest(string_to_array(${packed}, ','))`},
    ${column(markOf)}, ${column(factsOf)}`
}

function targetOf(entry: Entry): string {
  if (entry.kind === 'send') return laneOf(entry.topic)
  return entry.kind === 'cancelDelayed' ? entry.topic : entry.group
}

/** The entries as Base64, with commas between them. */
function packAll(entries: readonly Entry[]): string {
  let bytes = 0
  const pack = (entry: Entry, index: number) => {
    const packed = packEntry(entry)
    bytes += Buffer.byteLength(packed, 'base64')
    if (bytes > INSERT_BYTES_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `the first ${index + 1} jobs have ${bytes} bytes, and one call takes at most ${INSERT_BYTES_MAX}; call addAll several times in the transaction`,
      )
    return packed
  }
  return entries.map(pack).join()
}

/** The column `cancels`, with `%s` for the id of the transaction. See {@link Tables}. */
function markOf(entry: Entry): string {
  if (entry.kind !== 'send') return handlesOf(entry)[0]!
  return entry.options.after === undefined ? 'row %s' : 'parent %s'
}

/** The value of {@link ROW_SETTING}. */
function factsOf(entry: Entry): string {
  const name = nameOfEntry(entry) ?? ''
  const isTimed = entry.kind !== 'send' || name.startsWith('id:') || 'ttlMs' in entry.options
  return [entry.kind === 'send' ? entry.job?.id : '', name, isTimed ? 'timed' : ''].join(' ')
}
