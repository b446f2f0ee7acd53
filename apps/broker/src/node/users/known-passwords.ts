import { createHmac, randomBytes } from 'node:crypto'
import { BoundedMap } from '@gomq/protocol'

/** Time for which a correct password is recognized without the slow hash. */
const KNOWN_MS: number = 60 * 60 * 1000

/** Number of passwords that are remembered. */
const KNOWN_MAX = 10_000

/**
 * Caches recently verified passwords, so that known clients reconnect fast. It stores no passwords, only HMACs of them
 * ("marks") with a key that never leaves this process.
 */
export class KnownPasswords {
  readonly #key = randomBytes(32)
  readonly #untilMs: Map<string, number> = new BoundedMap(KNOWN_MAX)
  readonly #nowMs: () => number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /**
   * Whether the password is known to match this stored hash. After a password change the stored hash is different, so
   * old entries no longer match and need not be cleared.
   */
  has(password: string, secret: string): boolean {
    return (this.#untilMs.get(this.markOf(password, secret)) ?? 0) > this.#nowMs()
  }

  add(password: string, secret: string): void {
    const mark = this.markOf(password, secret)
    this.#untilMs.delete(mark)
    this.#untilMs.set(mark, this.#nowMs() + KNOWN_MS)
  }

  /** The HMAC of a password and its stored hash. */
  markOf(password: string, secret: string): string {
    return createHmac('sha256', this.#key).update(`${secret}\0${password}`).digest('base64')
  }
}
