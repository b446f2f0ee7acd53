import { BoundedMap } from '@gomq/protocol'
import { Deadlines } from '../collections/deadlines.js'
import { ENDED_PRODUCERS_MAX } from '../limits.js'
import { Connection, type ConnectionPeer } from './connection.js'

/** The data that is kept after a connection has ended. */
interface EndedConnection {
  readonly id: number
  readonly user: string | null
}

/** All open connections. Also knows the current connection of each client id and of each producer. */
export class Connections {
  readonly #byId = new Map<number, Connection>()
  readonly #byClient = new Map<string, Connection>()
  readonly #byProducer = new Map<number, Connection>()
  /** Producers whose newest connection has ended, in the order in which the connections ended. */
  readonly #endedByProducer: Map<number, EndedConnection> = new BoundedMap(ENDED_PRODUCERS_MAX)
  /**
   * One deadline for each connection with a keep-alive. It may be too early, because received packets do not update it.
   */
  readonly #silences = new Deadlines<Connection>()

  get subscriptionCount(): number {
    let count = 0
    for (const connection of this.values()) count += connection.subscriptions.size
    return count
  }

  /** Number of connections, not counting those inside the broker. */
  get count(): number {
    let count = 0
    for (const { isOwn } of this.values()) if (!isOwn) count++
    return count
  }

  /** When {@link takeSilent} may find a connection; undefined if none has a keep-alive. */
  get nextDeadlineMs(): number | undefined {
    return this.#silences.nextMs
  }

  get(id: number): Connection | undefined {
    return this.#byId.get(id)
  }

  ofClient(clientId: string): Connection | undefined {
    return this.#byClient.get(clientId)
  }

  /** The open connection on which this producer has last published. */
  ofProducer(producerId: number): Connection | undefined {
    return this.#byProducer.get(producerId)
  }

  /**
   * Whether no newer connection, open or ended, has published as this producer. Only the last
   * {@link ENDED_PRODUCERS_MAX} ended connections are known.
   */
  isNewestOf(connection: Connection, producerId: number): boolean {
    const newestId = this.#byProducer.get(producerId)?.id ?? this.#endedByProducer.get(producerId)?.id ?? 0
    return newestId <= connection.id
  }

  /** The user of a producer, if it is remembered; null: no particular user. */
  userOfProducer(producerId: number): string | null {
    return this.#byProducer.get(producerId)?.identity.user ?? this.#endedByProducer.get(producerId)?.user ?? null
  }

  values(): IterableIterator<Connection> {
    return this.#byId.values()
  }

  open(id: number, peer: ConnectionPeer, nowMs: number): void {
    this.#byId.set(id, new Connection(id, peer, nowMs))
  }

  /** Makes this the current connection of the client id. */
  claim(connection: Connection, clientId: string): void {
    connection.clientId = clientId
    this.#byClient.set(clientId, connection)
  }

  /**
   * Makes this the current connection of the producer, and removes the entry of the connection's previous producer. So
   * `#byProducer` never has more entries than there are connections.
   */
  claimProducer(connection: Connection, producerId: number): void {
    this.#leaveProducer(connection)
    connection.producerId = producerId
    this.#endedByProducer.delete(producerId)
    this.#byProducer.set(producerId, connection)
  }

  /** Starts to check the keep-alive of the connection. Call it once, when the keep-alive is agreed. */
  watch(connection: Connection): void {
    if (connection.keepAliveMs > 0) this.#silences.set(connection, connection.deadlineMs)
  }

  /** Removes a connection. Returns false if it was already removed. */
  remove(connection: Connection): boolean {
    if (!this.#byId.delete(connection.id)) return false
    this.#silences.delete(connection)
    if (this.#byClient.get(connection.clientId) === connection) this.#byClient.delete(connection.clientId)
    if (this.#leaveProducer(connection)) this.#rememberEnd(connection)
    return true
  }

  /**
   * Returns an open connection that has been silent for too long, or undefined. The caller must end it.
   * @param silentMsOf    see `Outbox.silentMs`
   * @param silenceMsMax  milliseconds that a connection may be silent even if its keep-alive is shorter
   */
  takeSilent(
    nowMs: number,
    silentMsOf: ((connectionId: number) => number) | undefined,
    silenceMsMax: (connection: Connection) => number,
  ): Connection | undefined {
    for (;;) {
      const connection = this.#silences.takeDue(nowMs)
      if (connection === undefined) return undefined
      if (silentMsOf !== undefined)
        connection.lastHeardMs = Math.max(connection.lastHeardMs, nowMs - silentMsOf(connection.id))
      const deadlineMs = Math.max(connection.deadlineMs, connection.lastHeardMs + silenceMsMax(connection))
      if (deadlineMs <= nowMs) return connection
      this.#silences.set(connection, deadlineMs)
    }
  }

  /** @returns whether `connection` was the current connection of a producer */
  #leaveProducer(connection: Connection): boolean {
    const { producerId } = connection
    return this.#byProducer.get(producerId) === connection && this.#byProducer.delete(producerId)
  }

  #rememberEnd({ id, producerId, identity: { user } }: Connection): void {
    this.#endedByProducer.set(producerId, { id, user })
  }
}
