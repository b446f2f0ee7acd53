import { GomqError, type PublishAllResult, type PublishOptions, type PublishSource } from '@gomq/client'

/** Text, bytes or a parsed value to publish. */
export type Payload = string | Uint8Array | PlainValue

/** A value parsed from JSON (`--json-value`). It is published as msgpack, not as text. */
export class PlainValue {
  readonly value: unknown
  /** Length of the JSON that it was parsed from. */
  readonly length: number

  constructor(value: unknown, length: number) {
    this.value = value
    this.length = length
  }
}

/** The part of the client that a {@link Publisher} uses. */
export interface PublisherPort {
  publishAll(topic: string, values: PublishSource<unknown>, options: PublishOptions): Promise<PublishAllResult>
}

/** A message of this size or larger is published alone, so that its failure affects no other message. */
const LARGE_BYTES: number = 16 * 1024

/** Result of everything that was published. */
export interface PublishOutcome {
  /** Messages passed to the client, including one that it refused. */
  readonly handedOver: number
  /** Messages published successfully; a lower bound if `isCountExact` is false. */
  readonly succeeded: number
  readonly isCountExact: boolean
  /** Offset of the last successful message; -1 if there is none. */
  readonly lastOffset: number
  readonly failure: GomqError | undefined
  /** Number of the message that failed, from 1; undefined if it is not known. */
  readonly failedAt: number | undefined
  /** Whether the broker has refused messages of QoS 0. It does not say which ones or how many. */
  readonly isRefused: boolean
}

/**
 * Publishes messages to one topic, in order and in groups. Each group has one promise, because a promise for each
 * message would cost more than the message itself. After the first failure nothing more is published.
 */
export class Publisher {
  /** Resolves at the first failure. */
  readonly failed: Promise<void>
  readonly #mq: PublisherPort
  readonly #topic: string
  readonly #options: PublishOptions
  readonly #onSucceeded: (count: number) => void
  readonly #underWay = new Set<Promise<void>>()
  #handedOver = 0
  #succeeded = 0
  #isCountExact = true
  #lastOffset = -1
  #failure: GomqError | undefined
  #failedAt: number | undefined
  #isRefused = false
  #resolveFailed!: () => void

  /** @param onSucceeded  called with the number of successful messages so far */
  constructor(
    mq: PublisherPort,
    topic: string,
    options: PublishOptions,
    onSucceeded: (count: number) => void = () => {},
  ) {
    this.#mq = mq
    this.#topic = topic
    this.#options = options
    this.#onSucceeded = onSucceeded
    this.failed = new Promise((resolve) => (this.#resolveFailed = resolve))
  }

  /**
   * Passes messages to the client. Resolves when the client has taken all of them and has space for more. After a
   * failure it does nothing.
   */
  async publish(messages: readonly Payload[]): Promise<void> {
    for (let start = 0; start < messages.length;) {
      let end = start + 1
      if (!isLarge(messages[start]!)) while (end < messages.length && !isLarge(messages[end]!)) end++
      if (this.#failure !== undefined) return
      await this.#publishGroup(messages.slice(start, end))
      start = end
    }
  }

  /**
   * Records that the broker has refused messages whose publish had already succeeded. Messages of QoS 0 succeed as soon
   * as they are sent.
   */
  handleRefused(error: GomqError): void {
    this.#isRefused = true
    this.#failure ??= error
    this.#resolveFailed()
  }

  /** Waits until all messages have succeeded or failed. May be called again, to include messages refused since. */
  async finish(): Promise<PublishOutcome> {
    await Promise.all(this.#underWay)
    return {
      handedOver: this.#handedOver,
      succeeded: this.#succeeded,
      isCountExact: this.#isCountExact,
      lastOffset: this.#lastOffset,
      failure: this.#failure,
      failedAt: this.#failedAt,
      isRefused: this.#isRefused,
    }
  }

  /**
   * Resolves when the client has taken the group. It does not wait for the acknowledgement, so that the next group can
   * follow without a pause; {@link finish} does.
   */
  #publishGroup(group: readonly Payload[]): Promise<void> {
    const position = this.#handedOver + 1
    return new Promise((handedOver) => {
      const count = () => this.#handedOver++
      function* messages() {
        for (const message of group) {
          count()
          yield message instanceof PlainValue ? message.value : message
        }
        handedOver()
      }
      const settled = this.#mq.publishAll(this.#topic, messages(), this.#options).then(
        (result) => {
          this.#succeeded += result.count
          this.#lastOffset = Math.max(this.#lastOffset, result.lastOffset)
          this.#onSucceeded(this.#succeeded)
        },
        (error: unknown) => {
          if (group.length > 1) this.#isCountExact = false
          if (this.#failure === undefined) {
            this.#failure = GomqError.from(error)
            if (group.length === 1) this.#failedAt = position
          }
          this.#resolveFailed()
        },
      )
      this.#underWay.add(settled)
      void settled.then(() => {
        this.#underWay.delete(settled)
        handedOver()
      })
    })
  }
}

function isLarge(message: Payload): boolean {
  return message.length >= LARGE_BYTES
}
