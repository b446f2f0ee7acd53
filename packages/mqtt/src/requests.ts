import { type EngineAnswer, type EngineRequest, GomqError, PacketType } from '@gomq/protocol'

/** Why a request was refused. */
export type Refusal = Pick<GomqError, 'code' | 'message'>

/** Highest request id. Requests with the id 0 get no answer. */
const REQUEST_ID_MAX = 0xffff_ffff

/** The requests of one client to the engine, in order, and the callbacks that wait for the answers. */
export class Requests {
  #queue: EngineRequest[] = []
  #first = 0
  #lastId = 0
  readonly #waiting = new Map<number, (answer: EngineAnswer) => void>()

  /** Whether {@link next} has returned all requests. Some may still wait for their answers. */
  get isEmpty(): boolean {
    return this.#first === this.#queue.length
  }

  /** Adds a request that gets no answer. */
  push(request: EngineRequest): void {
    this.#queue.push(request)
  }

  /** Adds a request. `onAnswer` is called with the engine's answer, which may be ERROR. */
  ask(make: (requestId: number) => EngineRequest, onAnswer: (answer: EngineAnswer) => void): void {
    this.#lastId = this.#lastId === REQUEST_ID_MAX ? 1 : this.#lastId + 1
    this.#waiting.set(this.#lastId, onAnswer)
    this.#queue.push(make(this.#lastId))
  }

  next(): EngineRequest | undefined {
    if (this.#first < this.#queue.length) return this.#queue[this.#first++]
    if (this.#first > 0) {
      this.#queue = []
      this.#first = 0
    }
    return undefined
  }

  /** Passes an answer to the callback that waits for it. An answer without a callback is ignored. */
  handleAnswer(answer: EngineAnswer): void {
    if (!('requestId' in answer)) return
    const onAnswer = this.#waiting.get(answer.requestId)
    this.#waiting.delete(answer.requestId)
    onAnswer?.(answer)
  }
}

/**
 * Checks an answer for which ERROR must close the connection.
 * @throws GomqError  the answer is ERROR
 */
export function expectNoError(answer: EngineAnswer): void {
  if (answer.type === PacketType.ERROR) throw new GomqError(answer.code, answer.message)
}
