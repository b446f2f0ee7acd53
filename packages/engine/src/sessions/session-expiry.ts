import { baseOffsetOf, isExpired, nextOffsetOf, SESSION_NEVER_EXPIRES, topicMatches, topicOf } from '@gomq/protocol'
import { pairsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import { SPARSE_READ_BYTES_MAX } from '../limits.js'
import type { LogReads } from '../log/log-reads.js'
import type { ControlRecord } from '../state/control-record.js'
import type { DurableSubscription } from '../state/sessions/durable-subscriptions.js'
import type { ExpiredRecord } from '../state/sessions/expired-subscriptions.js'
import { partsOfSessionKey } from '../state/sessions/session-key.js'
import type { Session } from '../state/sessions/sessions.js'
import { signedUserOf } from '../state/users/signed-user.js'
import { dormantAtMs, isNative } from './dormancy.js'

/** Ends sessions whose time is over, and reports the durable subscriptions that lose messages by it. */
export class SessionExpiry {
  /** Subscriptions that have expired with unacknowledged messages since this broker became the leader. */
  count: number = 0
  readonly #context: EngineContext
  readonly #reads: LogReads
  /** The searches for unacknowledged messages. Only the first one runs, because thousands may expire together. */
  readonly #searches: (() => void)[] = []

  constructor(context: EngineContext, reads: LogReads) {
    this.#context = context
    this.#reads = reads
  }

  /** When the first session whose time runs only while a broker does expires or turns dormant; undefined: never. */
  get firstExpiryMs(): number | undefined {
    let firstMs: number | undefined
    for (const session of this.#context.state.sessions.values()) {
      const expiresMs = (session.closedAtMs ?? 0) + 1000 * session.expirySec
      const atMs = Math.min(expiresMs, dormantAtMs(this.#context.state, session))
      if (atMs < expiresMs && atMs <= this.#context.delivery.nowMs) continue
      if ((firstMs === undefined || atMs < firstMs) && this.#isCounting(session)) firstMs = atMs
    }
    return firstMs
  }

  /** The records that put off expiry and will of native clients by the time from `fromMs` to `toMs`. */
  *recordsAfterOutage(fromMs: number, toMs: number): Generator<ControlRecord> {
    for (const session of this.#context.state.sessions.values()) {
      if (!this.#isCounting(session)) continue
      const { clientId, will, closedAtMs } = session
      const atMs = closedAtMs! + Math.max(0, toMs - Math.max(fromMs, closedAtMs!))
      yield { kind: 'sessionClosed', clientId, atMs, isWillOwed: will !== null }
    }
  }

  /**
   * Removes a session. That of a native client stays until the log is searched, so that its removal and the note for
   * the client are stored together. That of an MQTT client must go at once [MQTT-4.1.0-2].
   * @param again  called instead of the removal if the client has connected meanwhile
   */
  expire({ clientId, closedAtMs }: Session, nowMs: number, again: () => void): void {
    const { state, queue, connections, delivery } = this.#context
    const forget = { kind: 'forgetSession', clientId } as const
    const durables = [...state.durables.ofClient(clientId)]
    if (!isNative(this.#context.state, clientId)) {
      queue.appendControl([forget], nowMs)
      // Every closed page leaves a session, and nobody misses its messages.
      if (signedUserOf(partsOfSessionKey(clientId).user)) return
      return this.#search(durables, (found) => this.#report(found))
    }
    this.#search(durables, (found) => {
      const isBack = connections.ofClient(clientId) !== undefined || queue.isUnsettled(clientId)
      if (isBack || state.sessions.get(clientId)?.closedAtMs !== closedAtMs) again()
      else queue.appendControl([forget, ...found], delivery.nowMs, () => this.#report(found))
    })
  }

  #isCounting({ clientId, closedAtMs, expirySec }: Session): boolean {
    return (
      closedAtMs !== null &&
      expirySec > 0 &&
      expirySec < SESSION_NEVER_EXPIRES &&
      isNative(this.#context.state, clientId)
    )
  }

  #report(found: readonly ExpiredRecord[]): void {
    this.count += found.length
    for (const { clientId, name, offset } of found)
      this.#context.options.outbox.subscriptionExpired?.(partsOfSessionKey(clientId).clientId, name, offset)
  }

  /** Finds those of the subscriptions that have unacknowledged messages. */
  #search(durables: readonly DurableSubscription[], then: (found: ExpiredRecord[]) => void): void {
    const found: ExpiredRecord[] = []
    if (durables.length === 0) return then(found)
    for (const durable of durables) {
      const { clientId, name, position, unacked } = durable
      const search = () =>
        this.#findUnacked(durable, unacked[0] ?? position, (offset) => {
          if (offset !== undefined) found.push({ kind: 'subscriptionExpired', clientId, name, offset })
          if (durable === durables.at(-1)) then(found)
          this.#searches.shift()
          this.#searches[0]?.()
        })
      if (this.#searches.push(search) === 1) search()
    }
  }

  /** @param then  gets the first unacknowledged offset from `from` on, or `from` if the log cannot be read */
  #findUnacked(durable: DurableSubscription, from: number, then: (offset: number | undefined) => void): void {
    const { state, delivery } = this.#context
    const { filters, position, unacked } = durable
    const wants = (topic: string) => filters.some((filter) => topicMatches(filter, topic))
    const { highWatermark } = delivery
    this.#reads.readMatching(Math.min(from, highWatermark), SPARSE_READ_BYTES_MAX, filters, wants, (result) => {
      if ('error' in result) {
        const start = result.logStartOffset ?? 0
        return start > from ? this.#findUnacked(durable, start, then) : then(from)
      }
      for (const batch of result.batches) {
        const topic = topicOf(batch)
        if (!wants(topic) || isExpired(batch, delivery.nowMs) || state.isDead(topic, batch)) continue
        const [base, end] = [baseOffsetOf(batch), nextOffsetOf(batch)]
        for (const [first, to] of pairsOf([...unacked, position, Number.POSITIVE_INFINITY]))
          if (first < end && base < to) return then(Math.max(first, base))
      }
      if (result.nextOffset >= highWatermark) then(undefined)
      else this.#findUnacked(durable, result.nextOffset, then)
    })
  }
}
