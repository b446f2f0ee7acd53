import { isIP } from 'node:net'
import { performance } from 'node:perf_hooks'
import { BoundedMap, GomqError } from '@gomq/protocol'
import { setTimeout } from '@gomq/protocol/node'
import { bytesOfAddress } from '../origin/address-bytes.js'

/**
 * Number of failures that cause no pause, because people make typing errors. The count is reset after
 * {@link FORGOTTEN_AFTER_MS} without a failure.
 */
const FREE_FAILURES = 10
const FORGOTTEN_AFTER_MS = 60_000
/** Pause before each attempt after the free failures. It doubles with each further failure. */
const DELAY_MIN_MS = 100
const DELAY_MAX_MS = 5_000
/** Number of attempts from one address that may wait. */
const WAITING_MAX = 20
/** Number of addresses that are remembered. */
const ADDRESSES_MAX = 10_000

interface Failures {
  count: number
  lastMs: number
  waiting: number
}

/** Slows down addresses that send many wrong passwords. */
export class FailedAttempts {
  readonly #byAddress: Map<string, Failures> = new BoundedMap(ADDRESSES_MAX)
  readonly #nowMs: () => number
  readonly #pause: (ms: number) => Promise<void>

  /** @param pause  waits for some milliseconds, without keeping the process running */
  constructor(
    nowMs: () => number = () => performance.now(),
    pause: (ms: number) => Promise<void> = (ms) => new Promise((resolve) => setTimeout(resolve, ms).unref()),
  ) {
    this.#nowMs = nowMs
    this.#pause = pause
  }

  /**
   * Settles when a password from the address may be checked.
   * @param what  names the failures in the error
   * @throws GomqError UNAVAILABLE  too many attempts from this address are already waiting
   */
  async turn(remote: string, what: string = 'wrong passwords'): Promise<void> {
    const failures = this.#of(networkOf(remote))
    if (failures === undefined || failures.count < FREE_FAILURES) return
    if (failures.waiting >= WAITING_MAX)
      throw new GomqError('UNAVAILABLE', `too many ${what} came from this address; connect again in a minute`)
    failures.waiting++
    await this.#pause(Math.min(DELAY_MAX_MS, DELAY_MIN_MS * 2 ** (failures.count - FREE_FAILURES)))
    failures.waiting--
  }

  /** Counts a wrong password from the address. */
  add(remote: string): void {
    const address = networkOf(remote)
    const failures = this.#of(address) ?? { count: 0, lastMs: 0, waiting: 0 }
    failures.count++
    failures.lastMs = this.#nowMs()
    this.#byAddress.delete(address)
    this.#byAddress.set(address, failures)
  }

  #of(address: string): Failures | undefined {
    const failures = this.#byAddress.get(address)
    if (failures === undefined || this.#nowMs() - failures.lastMs < FORGOTTEN_AFTER_MS) return failures
    this.#byAddress.delete(address)
    return undefined
  }
}

/** The address without its port. For IPv6 it is the /64 network, because one customer usually has all of it. */
function networkOf(remote: string): string {
  const address = addressOf(remote)
  return isIP(address) === 0 ? address : bytesOfAddress(address).subarray(0, 8).toString('hex')
}

/** The address in `address:port`; IPv6 has no brackets. */
export function addressOf(remote: string): string {
  return remote.slice(0, remote.lastIndexOf(':'))
}
