import { pairsOf, setRange } from '../../collections/flat-ranges.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { StateRows } from '../state-rows.js'
import { bytesOfTexts, UsageByUser } from '../usage-by-user.js'
import { type ForgetSession, holderOfSession } from './sessions.js'

/** Control records of durable subscriptions. */
export type DurableRecord =
  | {
      readonly kind: 'subscription'
      readonly clientId: string
      readonly name: string
      readonly filters: readonly string[]
      readonly qos: number
      /** Options of the client's protocol, such as MQTT, as a number from 1 to 2^30 - 1; missing: none. */
      readonly options?: number
      /** Position of the subscription. Everything below it that is not in `unacked` is done. */
      readonly position: number
      /** Delivered but unacknowledged offsets, as half-open ranges. */
      readonly unacked: readonly number[]
      /** Those below this offset were retained before the subscription began; missing: none were. */
      readonly retainedBelow?: number | undefined
    }
  | {
      readonly kind: 'cursor'
      readonly clientId: string
      readonly name: string
      readonly position: number
      readonly unacked: readonly number[]
    }
  /** What has changed since the last record of a cursor (docs/decisions/0099). */
  | {
      readonly kind: 'cursorChange'
      readonly clientId: string
      readonly name: string
      readonly formerPosition: number
      readonly position: number
      /** Half-open ranges that have left `unacked`. */
      readonly done: readonly number[]
      /** Half-open ranges that have joined `unacked`. */
      readonly delivered: readonly number[]
    }
  | { readonly kind: 'forgetSubscription'; readonly clientId: string; readonly name: string }

/** A record that moves a cursor. */
export type CursorRecord = Extract<DurableRecord, { kind: 'cursor' | 'cursorChange' }>

const RECORDS: RecordFormats<DurableRecord> = {
  subscription: {
    type: 2,
    toBody: (record) => {
      const { clientId, name, filters, position, unacked, retainedBelow } = record
      return [clientId, name, filters, packQos(record), position, unacked, ...(retainedBelow ? [retainedBelow] : [])]
    },
    fromBody: ([clientId, name, filters, qos, position, unacked, retainedBelow]) => ({
      kind: 'subscription',
      clientId,
      name,
      filters,
      ...unpackQos(qos),
      position,
      unacked,
      ...(typeof retainedBelow === 'number' && { retainedBelow }),
    }),
  },
  cursor: {
    type: 3,
    toBody: ({ clientId, name, position, unacked }) => [clientId, name, position, unacked],
    fromBody: ([clientId, name, position, unacked]) => ({ kind: 'cursor', clientId, name, position, unacked }),
  },
  cursorChange: {
    type: 150,
    toBody: (record) => {
      const { clientId, name, formerPosition, position, done, delivered } = record
      return [clientId, name, formerPosition, position, done, delivered]
    },
    fromBody: ([clientId, name, formerPosition, position, done, delivered]) => ({
      kind: 'cursorChange',
      clientId,
      name,
      formerPosition,
      position,
      done,
      delivered,
    }),
  },
  forgetSubscription: {
    type: 4,
    toBody: ({ clientId, name }) => [clientId, name],
    fromBody: ([clientId, name]) => ({ kind: 'forgetSubscription', clientId, name }),
  },
}

/** A durable subscription in the committed state. */
export interface DurableSubscription {
  readonly clientId: string
  readonly name: string
  filters: readonly string[]
  qos: number
  /** Options of the client's protocol, such as MQTT; 0: none. */
  options: number
  position: number
  /** A later record may change this array in place. */
  unacked: readonly number[]
  /** The unacknowledged messages below this offset were retained before it began; undefined: there are none. */
  retainedBelow?: number | undefined
  /** Offset of the record that last changed the subscription. */
  changedAt: number
}

/** The committed durable subscriptions of all clients. */
export class DurableSubscriptions implements Feature {
  readonly records: RecordFormats<DurableRecord> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 22, formerKinds: [2, 12], entries: () => this.entries(), restore: (rows) => this.restore(rows) },
  ]
  /** Most clients have only one subscription, which is stored without a map. */
  readonly #byClient = new Map<string, DurableSubscription | Map<string, DurableSubscription>>()
  #count = 0
  /** The memory for each {@link holderOfSession}. @internal */
  readonly holders: UsageByUser = new UsageByUser()

  /** The memory for all subscriptions. */
  get bytes(): number {
    return this.holders.extraBytes
  }

  get count(): number {
    return this.#count
  }

  get(clientId: string, name: string): DurableSubscription | undefined {
    const ofClient = this.#byClient.get(clientId)
    if (ofClient instanceof Map) return ofClient.get(name)
    return ofClient?.name === name ? ofClient : undefined
  }

  countOf(clientId: string): number {
    const ofClient = this.#byClient.get(clientId)
    return ofClient instanceof Map ? ofClient.size : ofClient === undefined ? 0 : 1
  }

  /** Clients with subscriptions. Reads the state while it is iterated. */
  clientIds(): IterableIterator<string> {
    return this.#byClient.keys()
  }

  /** The subscriptions of a client. Reads the state while it is iterated. */
  ofClient(clientId: string): Iterable<DurableSubscription> {
    const ofClient = this.#byClient.get(clientId)
    return ofClient instanceof Map ? ofClient.values() : ofClient === undefined ? [] : [ofClient]
  }

  /** The subscriptions of all clients. Reads the state while it is iterated. */
  *values(): Generator<DurableSubscription> {
    for (const ofClient of this.#byClient.values()) {
      if (ofClient instanceof Map) yield* ofClient.values()
      else yield ofClient
    }
  }

  /** Applies a control record at `offset`. Ignored if the subscription was changed by a later record. */
  apply(record: DurableRecord | ForgetSession, offset: number): void {
    if (record.kind === 'subscription') {
      const { clientId, name, filters, qos, options = 0, position, unacked, retainedBelow } = record
      this.#put({
        clientId,
        name,
        filters,
        qos,
        options,
        position,
        unacked,
        changedAt: offset,
        ...(retainedBelow && { retainedBelow }),
      })
    } else if (record.kind === 'cursor' || record.kind === 'cursorChange') this.#move(record, offset)
    else if (record.kind === 'forgetSession') this.#forgetClient(record.clientId, offset)
    else if (record.kind === 'forgetSubscription') {
      const subscription = this.get(record.clientId, record.name)
      if (subscription !== undefined) this.#forget(subscription, offset)
    }
  }

  /** All subscriptions as rows for a snapshot. Reads the state while it is iterated. */
  *entries(): Generator<unknown[]> {
    for (const s of this.values()) {
      const { retainedBelow } = s
      yield [s.clientId, s.name, s.filters, packQos(s), s.position, s.unacked, s.changedAt]
      // A second row without filters. Older releases take it for an outdated version, so it needs no feature level.
      if (retainedBelow) yield [s.clientId, s.name, [], 0, retainedBelow, [], 0]
    }
  }

  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void {
    const clientId = rows.text()
    const name = rows.text()
    const filters = rows.texts()
    const { qos, options = 0 } = unpackQos(rows.number())
    const position = rows.number()
    const unacked = rows.numbers()
    const changedAt = rows.number()
    const known = filters.length === 0 && changedAt === 0 ? this.get(clientId, name) : undefined
    if (known !== undefined) known.retainedBelow = position
    else this.#put({ clientId, name, filters, qos, options, position, unacked, changedAt })
  }

  #move(record: CursorRecord, offset: number): void {
    const subscription = this.get(record.clientId, record.name)
    if (subscription === undefined || subscription.changedAt >= offset) return
    // An older release has skipped a change. The new position would pass messages that are missing from `unacked`.
    if (record.kind === 'cursorChange' && record.formerPosition !== subscription.position) return
    const { length } = subscription.unacked
    const unacked = record.kind === 'cursor' ? record.unacked : changeInPlace(subscription.unacked, record)
    this.#resize(subscription.clientId, 8 * (unacked.length - length))
    subscription.position = record.position
    subscription.unacked = unacked
    subscription.changedAt = offset
    if (subscription.retainedBelow && !(unacked[0]! < subscription.retainedBelow))
      subscription.retainedBelow = undefined
  }

  #forgetClient(clientId: string, offset: number): void {
    for (const subscription of this.ofClient(clientId)) this.#forget(subscription, offset)
  }

  /** Removes a subscription because of the record at `offset`, unless it has changed since. */
  #resize(clientId: string, bytes: number): void {
    if (bytes !== 0) this.holders.add(holderOfSession(clientId), 0, bytes)
  }

  #forget(subscription: DurableSubscription, offset: number): void {
    const { clientId, name, changedAt } = subscription
    if (changedAt >= offset) return
    this.#resize(clientId, -bytesOfDurable(subscription))
    this.#count--
    const ofClient = this.#byClient.get(clientId)
    if (ofClient instanceof Map) ofClient.delete(name)
    if (!(ofClient instanceof Map) || ofClient.size === 0) this.#byClient.delete(clientId)
  }

  /** Stores the subscription, unless a newer version of it is known. */
  #put(subscription: DurableSubscription): void {
    const { clientId, name, changedAt } = subscription
    const known = this.get(clientId, name)
    if (known !== undefined && known.changedAt >= changedAt) return
    if (known === undefined) this.#count++
    this.#resize(clientId, bytesOfDurable(subscription) - bytesOfDurable(known))
    const ofClient = this.#byClient.get(clientId)
    if (ofClient instanceof Map) ofClient.set(name, subscription)
    else if (ofClient === undefined || ofClient === known) this.#byClient.set(clientId, subscription)
    else
      this.#byClient.set(
        clientId,
        new Map([
          [ofClient.name, ofClient],
          [name, subscription],
        ]),
      )
  }
}

/** The memory for a durable subscription; 0 for none. */
export function bytesOfDurable(
  subscription: Pick<DurableSubscription, 'clientId' | 'name' | 'filters' | 'unacked'> | undefined,
): number {
  if (subscription === undefined) return 0
  const { clientId, name, filters, unacked } = subscription
  return 200 + bytesOfTexts([clientId, name]) + bytesOfTexts(filters) + 8 * unacked.length
}

/** A copy for each acknowledgement would slow a recovery. Only an empty array may be shared with other entries. */
function changeInPlace(unacked: readonly number[], change: Extract<CursorRecord, { kind: 'cursorChange' }>): number[] {
  const ranges = unacked.length === 0 ? [] : (unacked as number[])
  for (const [from, to] of pairsOf(change.done)) setRange(ranges, from, to, false)
  for (const [from, to] of pairsOf(change.delivered)) setRange(ranges, from, to, true)
  return ranges
}

/** QoS and options of a subscription as one number. Without options it is only the QoS, as in the first release. */
function packQos({ qos, options = 0 }: { readonly qos: number; readonly options?: number }): number {
  return qos + 4 * options
}

function unpackQos(packed: number): { readonly qos: number; readonly options?: number } {
  return packed < 4 ? { qos: packed } : { qos: packed & 3, options: Math.floor(packed / 4) }
}
