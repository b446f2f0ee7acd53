import {
  type Call,
  decodePacket,
  type EngineRequest,
  encodeFrame,
  FRAME_LENGTH_BYTES,
  GomqError,
  type Packet,
  PacketType,
} from '@gomq/protocol'
import { withheldAnswer } from '../access/withheld-answer.js'
import { clientNameOf } from '../connections/client-name.js'
import type { Connection } from '../connections/connection.js'
import type { AnswerRecord, CallAnswers } from '../state/calls/call-answers.js'
import type { Reply } from './reply.js'

/** A packet that answers a request. */
type Answer = Extract<Packet, { readonly requestId: number }>

/** A request that changes something. Without a `call` it runs each time that it is sent. */
interface Request {
  readonly requestId: number
  readonly call?: Call | null | undefined
}

/** What {@link IdempotentCalls} needs from the engine. */
export interface CallsPort {
  readonly answers: CallAnswers
  nowMs(): number
  send(connectionId: number, packet: Packet): void
  /** Calls `then` when the stored change of a request is in force, usually at once. */
  whenInForce(request: Request | (Request & EngineRequest), then: () => void): void
  /** Called once for each request that has succeeded, however often it is sent. */
  handleDone(connection: Connection, request: EngineRequest, answer: Packet): void
}

/** How much longer a resent call may have been on its way than the first one, in ms. */
const TRANSIT_MS = 10_000

/**
 * Runs each call of a client once, however often it is sent. The answer is stored in one atomic unit with the change,
 * so it is also known after a restart, and to a new leader.
 *
 *     RETRYREQ call 7    [812 waits no longer][the answer to call 7: count 1]     the answer is lost
 *     RETRYREQ call 7    count 1
 */
export class IdempotentCalls {
  readonly #port: CallsPort
  /** Calls without a committed answer, each with the requests that wait for it. */
  readonly #running = new Map<string, { readonly connectionId: number; readonly requestId: number }[]>()

  constructor(port: CallsPort) {
    this.#port = port
  }

  /**
   * Handles a request: sends the answer that its call already has, or runs it.
   * @param answerOf  makes the answer from the result of the command
   * @param run       runs the command. It must throw, or call `reply` once
   * @param maySee    whether the client may still see an answer that is repeated
   * @throws GomqError NOT_AUTHORIZED   it may not
   * @throws GomqError OUTCOME_UNKNOWN  the call may have run, and its answer is forgotten
   * @throws GomqError  the error of `run`
   */
  once<Result>(
    connection: Connection,
    request: Request | (Request & EngineRequest),
    answerOf: (result: Result) => Answer,
    run: (reply: Reply<Result>) => void,
    maySee: (known: Answer) => boolean = () => true,
  ): void {
    const { requestId, call } = request
    const { send, handleDone } = this.#port
    const toPacket = (answer: Answer) => {
      if ('type' in request && answer.type !== PacketType.ERROR) handleDone(connection, request, answer)
      return answer
    }
    const by = clientNameOf(connection)
    if (call == null)
      return run(Object.assign((result: Result) => send(connection.id, toPacket(answerOf(result))), { by }))
    const known = this.answerTo(connection, call)
    if (known !== undefined && !maySee(known)) throw withheldAnswer()
    if (known !== undefined) return this.#port.whenInForce(request, () => send(connection.id, { ...known, requestId }))
    const key = keyOf(connection, call)
    const asker = { connectionId: connection.id, requestId }
    if (this.#running.get(key)?.push(asker)) return
    if (this.mayBeForgotten(connection, call))
      throw new GomqError(
        'OUTCOME_UNKNOWN',
        'the call was sent before, and the broker no longer knows its answer; check whether it took effect',
      )
    let stored: Answer | undefined
    const reply = (result: Result) => this.#answer(key, toPacket(stored ?? answerOf(result)))
    const records = (result: Result) => [this.record(connection, call, (stored = answerOf(result)))]
    this.#running.set(key, [asker])
    try {
      run(Object.assign(reply, { records, by }))
    } catch (error) {
      this.#running.delete(key)
      throw error
    }
  }

  /** Stores an answer that was sent already. Does nothing if the call has come again, and was not refused. */
  remember(
    connection: Connection,
    call: Call,
    answer: Answer,
    append: (record: AnswerRecord, onCommitted: () => void) => void,
  ): void {
    const key = keyOf(connection, call)
    if (this.#running.has(key) || this.answerTo(connection, call) !== undefined) return
    this.#running.set(key, [])
    append(this.record(connection, call, answer), () => this.#answer(key, answer))
  }

  /** The committed answer to a call; undefined if none is remembered. */
  answerTo(connection: Connection, call: Call): Answer | undefined {
    const answer = this.#port.answers.get(callerOf(connection, call), call.number)
    return answer && (decodePacket(answer) as Answer)
  }

  /** Whether a call for which no answer is remembered may still have had one. */
  mayBeForgotten(connection: Connection, call: Call): boolean {
    const { answers, nowMs } = this.#port
    const caller = callerOf(connection, call)
    if (call.number < answers.floorOf(caller)) return true
    const forgottenMs = answers.forgottenMsOf(caller)
    return call.heldMs > 0 && forgottenMs > 0 && nowMs() - call.heldMs - TRANSIT_MS <= forgottenMs
  }

  /** The record that remembers the answer to a call. */
  record(connection: Connection, call: Call, answer: Answer): AnswerRecord {
    return {
      kind: 'answer',
      caller: callerOf(connection, call),
      number: call.number,
      floor: Math.min(call.floor, call.number),
      atMs: this.#port.nowMs(),
      answer: encodeFrame(answer).subarray(FRAME_LENGTH_BYTES),
    }
  }

  #answer(key: string, answer: Answer): void {
    const askers = this.#running.get(key) ?? []
    this.#running.delete(key)
    for (const { connectionId, requestId } of askers) this.#port.send(connectionId, { ...answer, requestId })
  }
}

function keyOf(connection: Connection, call: Call): string {
  return `${callerOf(connection, call)} ${call.number}`
}

/** The name of a caller. It includes the user, so that no user gets the answers of another. */
function callerOf({ identity }: Connection, { caller }: Call): string {
  return `${caller} ${identity.user ?? ''}`
}
