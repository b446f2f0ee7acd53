import type { EngineAnswer, EngineRequest, ErrorCode, GomqError } from '@gomq/protocol'

/**
 * A protocol that clients speak on their own connections. The engine uses only the packets of `@gomq/protocol`. A
 * protocol translates between these packets and the bytes of its clients.
 *
 * A new protocol needs a folder beside `native/`, and an entry in the list of listeners in `node/broker-process.ts`.
 */
export interface Protocol {
  /** Its name in the metrics, such as `mqtt`; `other` by default. */
  readonly name?: string
  /** Creates the translator for a client that has just connected. */
  open(): Translator
  /**
   * Whether the members of a cluster forward all clients of this protocol to the leader. Not set if the protocol can
   * redirect a client, in {@link Translator.refuse}. Then only one that cannot follow the redirect is forwarded.
   */
  readonly isForwarded?: boolean
}

/**
 * Translates between one client and the engine. It is synchronous and does not see the socket. {@link ClientConnection}
 * handles the socket, the limits and the time. It calls the translator in this order:
 *
 *     bytes arrive:           push, then next until it returns undefined
 *     the engine answers:     add for each packet, then take; then next again if hasRequests
 *     the client is refused:  refuse, then take
 *
 * The first request must be CONNECT, and the engine answers it with CONNACK or DISCONNECT.
 */
export interface Translator {
  /** Received bytes that {@link next} has not decoded yet. They count towards the limits of the connection. */
  readonly bufferedBytes: number
  /**
   * Whether the translator has made a request of its own because of an answer. For example, it gives new credit after a
   * delivery that needs no acknowledgement.
   */
  readonly hasRequests: boolean
  /** Whether {@link next} has answered the client without the engine, so that {@link take} has output. */
  readonly hasOutput: boolean
  /**
   * Adds bytes from the client. The translator owns the chunk from now on.
   * @param nowMs  when the bytes arrived, ms since 1970
   */
  push(chunk: Uint8Array, nowMs: number): void
  /**
   * The next complete request; undefined until more bytes or answers arrive.
   * @throws GomqError  the bytes are not a valid request; the connection refuses the client with this error
   */
  next(): EngineRequest | undefined
  /**
   * Whether an incomplete large request has grown since this method last returned true, which shows that the client is
   * alive. Called when {@link next} has returned undefined.
   */
  takeGrowth(): boolean
  /**
   * Why a request was refused since the last call, for the log; undefined if none was. Only protocols that do not
   * report refusals to their clients have this method.
   */
  takeRefusal?(): Pick<GomqError, 'code' | 'message'> | undefined
  /** See `PeerFacts`. Only for a protocol that acknowledges more than the engine learns. @internal */
  unackedOffsets?(): ReadonlyMap<number, readonly number[]>
  /** See `PeerFacts`. Only with {@link unackedOffsets}. @internal */
  readonly ackedMs?: number
  /** Adds an answer of the engine to the output. */
  add(packet: EngineAnswer): void
  /** Adds a notice that the broker is still receiving a large request, if the protocol has such a notice. */
  addReceiving(): void
  /**
   * Adds the reason for refusing the client to the output. It is the last thing that the client gets.
   * @param leader  the leader's `host:port` for native clients; null if it is unknown or irrelevant to the refusal
   */
  refuse(code: ErrorCode, message: string, leader: string | null, clusterId?: string): void
  /** The output since the last call, in order. The chunks do not change afterwards. */
  take(): Uint8Array[]
}
