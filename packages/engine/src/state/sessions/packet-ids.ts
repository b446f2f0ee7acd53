import type { Offset, PacketIdChanges, SentPacketId } from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { type StateRows, sparseRows } from '../state-rows.js'
import type { ForgetSession } from './sessions.js'

/** Changes to the packet ids of a client's session. */
export type PacketIdsRecord = { readonly kind: 'packetIds'; readonly clientId: string } & PacketIdChanges

const RECORDS: RecordFormats<PacketIdsRecord> = {
  packetIds: {
    type: 25,
    toBody: ({ clientId, received, released, sending, delivered, done, identifiers, filterTags }) => [
      clientId,
      received,
      released,
      sending,
      delivered,
      done,
      ...(filterTags ? [identifiers ?? [], filterTags] : identifiers ? [identifiers] : []),
    ],
    fromBody: ([clientId, received, released, sending, delivered, done, identifiers, filterTags]) => ({
      kind: 'packetIds',
      clientId,
      received,
      released,
      sending,
      delivered,
      done,
      ...(identifiers === undefined ? {} : { identifiers }),
      ...(filterTags === undefined ? {} : { filterTags }),
    }),
  },
}

/** The fields that tell the copies of one message apart. */
type Label = 'identifier' | 'filterTag'

interface SessionIds {
  /** Maps each packet id to the offset of the record that added it. */
  readonly received: Map<number, number>
  readonly sent: Map<number, SentPacketId>
}

/**
 * The packet ids of QoS 2 messages that sessions store [MQTT-4.3.3]. Committed state. A record sets the state of each
 * id that it names, so that a part of the log may be applied twice.
 */
export class PacketIds implements Feature {
  readonly records: RecordFormats<PacketIdsRecord> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 37, entries: () => this.entries(), restore: (rows) => this.restore(rows) },
    this.#labelPart(137, 'identifier'),
    this.#labelPart(138, 'filterTag'),
  ]
  readonly #byClient = new Map<string, SessionIds>()

  /**
   * Packet ids of a client's stored messages for which no PUBREL has arrived.
   * @param since  offset at which the log continued after it last lost its end. Older ids are left out: the client has
   *   released them and may reuse them, but the records of the release are lost
   */
  received(clientId: string, since: number): readonly number[] {
    const received = [...(this.#byClient.get(clientId)?.received ?? [])]
    return received.filter(([, offset]) => offset >= since).map(([packetId]) => packetId)
  }

  /** Packet ids that are in use for messages to a client. */
  sent(clientId: string): readonly SentPacketId[] {
    return [...(this.#byClient.get(clientId)?.sent.values() ?? [])]
  }

  /**
   * The changes that copy this client's packet ids to another session; undefined if the client has none.
   * @param since  as in {@link received}
   */
  changesOf(clientId: string, since: number): PacketIdChanges | undefined {
    const ids = this.#byClient.get(clientId)
    if (ids === undefined) return undefined
    const sent = [...ids.sent.values()].sort((a, b) => a.packetId - b.packetId)
    const identifiers = sent.flatMap(({ packetId, identifier }) => (identifier ? [packetId, identifier] : []))
    const filterTags = sent.flatMap(({ packetId, filterTag }) => (filterTag ? [packetId, filterTag] : []))
    return {
      received: this.received(clientId, since).toSorted((a, b) => a - b),
      released: [],
      sending: sent.flatMap(({ packetId, offset }) => [packetId, offset]),
      delivered: sent.filter(({ isReceived }) => isReceived).map(({ packetId }) => packetId),
      done: [],
      ...(identifiers.length > 0 && { identifiers }),
      ...(filterTags.length > 0 && { filterTags }),
    }
  }

  apply(record: PacketIdsRecord | ForgetSession, offset: number): void {
    if (record.kind === 'forgetSession') this.#byClient.delete(record.clientId)
    else if (record.kind === 'packetIds') this.#change(record.clientId, record, offset)
  }

  /** All packet ids as rows for a snapshot. Reads the state while it is iterated. */
  *entries(): Generator<unknown[]> {
    for (const [clientId, ids] of this.#byClient) {
      const { sending, delivered } = this.changesOf(clientId, 0)!
      yield [clientId, [...ids.received].sort(([a], [b]) => a - b).flat(), sending, delivered]
    }
  }

  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void {
    const clientId = rows.text()
    const received = rows.numbers()
    const sending = rows.numbers()
    this.#change(clientId, { received: [], released: [], sending, delivered: rows.numbers(), done: [] }, 0)
    if (received.length === 0) return
    const ids = this.#byClient.get(clientId) ?? emptyIds()
    for (let i = 0; i < received.length; i += 2) ids.received.set(received[i]!, received[i + 1]!)
    this.#byClient.set(clientId, ids)
  }

  #labelPart(kind: number, label: Label): SnapshotPart {
    return {
      kind,
      isSkippable: true,
      entries: () =>
        sparseRows(this.#byClient.keys(), (clientId) => {
          const pairs = this.changesOf(clientId, 0)![`${label}s`]
          return pairs && [clientId, pairs]
        }),
      restore: (rows) => setLabels(this.#byClient.get(rows.text()), label, rows.numbers()),
    }
  }

  #change(clientId: string, changes: PacketIdChanges, offset: number): void {
    const { received, released, sending, delivered, done, identifiers = [], filterTags = [] } = changes
    const ids = this.#byClient.get(clientId) ?? emptyIds()
    // Ids are removed first, because the same record may add them again for new messages.
    for (const packetId of released) ids.received.delete(packetId)
    for (const packetId of done) ids.sent.delete(packetId)
    for (const packetId of received) ids.received.set(packetId, offset)
    for (let i = 0; i < sending.length; i += 2)
      ids.sent.set(sending[i]!, { packetId: sending[i]!, offset: sending[i + 1] as Offset, isReceived: false })
    setLabels(ids, 'identifier', identifiers)
    setLabels(ids, 'filterTag', filterTags)
    for (const packetId of delivered) {
      const sent = ids.sent.get(packetId)
      if (sent !== undefined) ids.sent.set(packetId, { ...sent, isReceived: true })
    }
    if (ids.received.size + ids.sent.size > 0) this.#byClient.set(clientId, ids)
    else this.#byClient.delete(clientId)
  }
}

/** @param pairs  two numbers each: packet id and the value of its label */
function setLabels(ids: SessionIds | undefined, label: Label, pairs: readonly number[]): void {
  for (let i = 0; i < pairs.length; i += 2) {
    const sent = ids?.sent.get(pairs[i]!)
    if (sent !== undefined) ids!.sent.set(sent.packetId, { ...sent, [label]: pairs[i + 1]! })
  }
}

function emptyIds(): SessionIds {
  return { received: new Map(), sent: new Map() }
}
