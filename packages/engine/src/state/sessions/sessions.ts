import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { StateRows } from '../state-rows.js'
import { bytesOfTexts } from '../usage-by-user.js'
import { signedUserOf, UsageByAccount } from '../users/signed-user.js'
import { partsOfSessionKey } from './session-key.js'

/** Control record that removes the session and the durable subscriptions of a client. */
export interface ForgetSession {
  readonly kind: 'forgetSession'
  readonly clientId: string
}

/** Control records of sessions. */
export type SessionRecord =
  | {
      /** A client has connected that has a will, or whose session outlives the connection. */
      readonly kind: 'session'
      readonly clientId: string
      readonly expirySec: number
      /** A batch with one record, as the client has encoded it; null: there is no will. */
      readonly will: Uint8Array | null
      readonly willDelaySec: number
    }
  /** The connection of the client has ended. `isWillOwed`: its will must be published. */
  | { readonly kind: 'sessionClosed'; readonly clientId: string; readonly atMs: number; readonly isWillOwed: boolean }
  /** The will was published, or need not be published any more. */
  | { readonly kind: 'willSettled'; readonly clientId: string }
  | ForgetSession

const RECORDS: RecordFormats<SessionRecord> = {
  session: {
    type: 6,
    toBody: ({ clientId, expirySec, will, willDelaySec }) => [clientId, expirySec, will, willDelaySec],
    fromBody: ([clientId, expirySec, will, willDelaySec]) => ({
      kind: 'session',
      clientId,
      expirySec,
      will,
      willDelaySec,
    }),
  },
  sessionClosed: {
    type: 7,
    toBody: ({ clientId, atMs, isWillOwed }) => [clientId, atMs, isWillOwed],
    fromBody: ([clientId, atMs, isWillOwed]) => ({ kind: 'sessionClosed', clientId, atMs, isWillOwed }),
  },
  willSettled: {
    type: 8,
    toBody: ({ clientId }) => [clientId],
    fromBody: ([clientId]) => ({ kind: 'willSettled', clientId }),
  },
  forgetSession: {
    type: 9,
    toBody: ({ clientId }) => [clientId],
    fromBody: ([clientId]) => ({ kind: 'forgetSession', clientId }),
  },
}

/**
 * The data that the broker stores for a client id in addition to its durable subscriptions: how long the session is
 * kept, and the will. Committed state.
 */
export interface Session {
  readonly clientId: string
  /** Seconds that the session is kept after its connection has ended. */
  readonly expirySec: number
  /** A batch with one record, to be published if the connection is lost; null: there is no will. */
  readonly will: Uint8Array | null
  readonly willDelaySec: number
  /**
   * When the last connection ended, by the leader's clock; null: the log has no record that it has ended. With a native
   * durable subscription, it is moved forward by the time in which no broker has run since.
   */
  readonly closedAtMs: number | null
  /** Offset of the record that last changed the session. */
  readonly changedAt: number
}

/** The committed sessions of all clients. */
export class Sessions implements Feature {
  readonly records: RecordFormats<SessionRecord> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 23, formerKinds: [3, 13], entries: () => this.entries(), restore: (rows) => this.restore(rows) },
  ]
  /** The sessions of each {@link holderOfSession}. @internal */
  readonly holders: UsageByAccount = new UsageByAccount()
  readonly #byClient = new Map<string, Session>()

  get extraBytes(): number {
    return this.holders.extraBytes
  }

  get count(): number {
    return this.#byClient.size
  }

  get(clientId: string): Session | undefined {
    return this.#byClient.get(clientId)
  }

  /** All sessions in the order of their creation. Reads the state while it is iterated. */
  values(): IterableIterator<Session> {
    return this.#byClient.values()
  }

  /** Applies the control record at `offset`. Ignored if the session was changed by a later record. */
  apply(record: SessionRecord, offset: number): void {
    if (record.kind === 'session') {
      const { clientId, expirySec, willDelaySec } = record
      // The bytes of the record belong to the batch, so they are copied.
      const will = record.will && Uint8Array.from(record.will)
      this.#put({ clientId, expirySec, will, willDelaySec, closedAtMs: null, changedAt: offset })
      return
    }
    if (record.kind !== 'sessionClosed' && record.kind !== 'willSettled' && record.kind !== 'forgetSession') return
    const session = this.#byClient.get(record.clientId)
    if (session === undefined || session.changedAt >= offset) return
    if (record.kind === 'forgetSession') {
      this.#byClient.delete(record.clientId)
      this.holders.add(holderOfSession(record.clientId), -1, -extraBytesOfSession(session))
    } else if (record.kind === 'willSettled') this.#put({ ...session, will: null, changedAt: offset })
    else {
      const will = record.isWillOwed ? session.will : null
      this.#put({ ...session, will, closedAtMs: record.atMs, changedAt: offset })
    }
  }

  /** All sessions as rows for a snapshot. Reads the state while it is iterated. */
  *entries(): Generator<unknown[]> {
    for (const s of this.#byClient.values())
      yield [s.clientId, s.expirySec, s.will, s.willDelaySec, s.closedAtMs, s.changedAt]
  }

  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void {
    const clientId = rows.text()
    const expirySec = rows.number()
    const will = rows.bytesOrNull()
    const willDelaySec = rows.number()
    const closedAtMs = rows.numberOrNull()
    const changedAt = rows.number()
    this.#put({ clientId, expirySec, will: will && Uint8Array.from(will), willDelaySec, closedAtMs, changedAt })
  }

  #put(session: Session): void {
    const known = this.#byClient.get(session.clientId)
    if ((known?.changedAt ?? -1) >= session.changedAt) return
    const growth = extraBytesOfSession(session) - extraBytesOfSession(known)
    this.#byClient.set(session.clientId, session)
    this.holders.add(holderOfSession(session.clientId), Number(known === undefined), growth)
  }
}

/** For whom a session counts in its table: for the user of a signed token, or else for all stored users together. */
export function holderOfSession(sessionKey: string): string | null {
  const { user } = partsOfSessionKey(sessionKey)
  return signedUserOf(user) ? user : null
}

/** The memory for the client id and the will of a session; 0 for none. */
export function extraBytesOfSession(session: Pick<Session, 'clientId' | 'will'> | undefined): number {
  if (session === undefined) return 0
  return bytesOfTexts([session.clientId]) + (session.will === null ? 0 : 200 + session.will.byteLength)
}
