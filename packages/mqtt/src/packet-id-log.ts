import { type Offset, type PacketIdChanges, SessionPacketType } from '@gomq/protocol'
import { expectNoError, type Requests } from './requests.js'

interface Lists extends PacketIdChanges {
  readonly released: number[]
  readonly sending: number[]
  readonly delivered: number[]
  readonly done: number[]
  filterTags?: number[]
}

/**
 * Stores each step of the QoS 2 handshakes in the log before the client is answered. So a broker crash or a lost
 * connection cannot duplicate a message. All changes between two calls of {@link flush} become one record. If the
 * session ends with its connection, nothing is stored and the callbacks run at once.
 */
export class PacketIdLog {
  /** Whether the session outlives its connection. */
  isKept = false
  readonly #requests: Requests
  #changes = emptyLists()
  #then: (() => void)[] = []
  /**
   * The latest list of callbacks that will send a PUBLISH: `#then`, or an earlier list whose changes are still being
   * stored. Later messages are appended to it, so that they stay in order. Undefined if no message waits.
   */
  #thenSend: (() => void)[] | undefined
  #isDirty = false

  constructor(requests: Requests) {
    this.#requests = requests
  }

  /** Records the client's PUBREL. `then` is called when the change is stored. */
  release(packetId: number, then: () => void): void {
    this.#add((changes) => changes.released.push(packetId), then)
  }

  /** Records the packet id of a message before it is sent to the client. `then` is called when the change is stored. */
  send(packetId: number, offset: Offset, then: () => void, filterTag = 0): void {
    this.#add((changes) => {
      changes.sending.push(packetId, offset)
      if (filterTag > 0) (changes.filterTags ??= []).push(packetId, filterTag)
    }, then)
    if (this.isKept) this.#thenSend = this.#then
  }

  /** Whether messages wait until their packet ids are stored. */
  get isHoldingMessages(): boolean {
    return this.#thenSend !== undefined
  }

  /** Calls `send` after the waiting messages are sent. Call it only while {@link isHoldingMessages} is true. */
  sendInOrder(send: () => void): void {
    this.#thenSend!.push(send)
  }

  /** Records the client's PUBREC. `then` is called when the change is stored. */
  deliver(packetId: number, then: () => void): void {
    this.#add((changes) => changes.delivered.push(packetId), then)
  }

  /** Records the client's PUBCOMP, which frees the packet id. */
  finish(packetId: number): void {
    this.#add((changes) => changes.done.push(packetId))
  }

  /** Asks the engine to store the changes since the last call. */
  flush(): void {
    if (!this.#isDirty) return
    const changes = this.#changes
    const then = this.#then
    this.#changes = emptyLists()
    this.#then = []
    this.#isDirty = false
    this.#requests.ask(
      (requestId) => ({ type: SessionPacketType.KEEP_PACKET_IDS, requestId, changes }),
      (answer) => {
        expectNoError(answer)
        for (const run of then) run()
        if (this.#thenSend === then) this.#thenSend = undefined
      },
    )
  }

  #add(change: (changes: Lists) => void, then?: () => void): void {
    if (!this.isKept) {
      then?.()
      return
    }
    change(this.#changes)
    if (then !== undefined) this.#then.push(then)
    this.#isDirty = true
  }
}

function emptyLists(): Lists {
  return { received: [], released: [], sending: [], delivered: [], done: [] }
}
