import type { DiskCredit } from '../../log/disk-reserve.js'
import type { LoanBook, LoanName } from './loan-book.js'

/** So much of the overdraft counts as allowance, and at most a quarter of it. Other files may have left no other. */
const ALLOWANCE_BYTES_MIN = 2 * 1024 * 1024

/** The name under which the overdraft is stored. No group has an empty name. */
export const OVERDRAWN: LoanName = ['disk', '', '', 'overdrawn']

/**
 * Counts the bytes that results and output take of a full disk. Each check of the disk measures the _allowance_ anew.
 * The _overdraft_ lies beyond it, and counts until a check finds an allowance again, also under later leaders.
 */
export class DiskAllowance {
  readonly #book: LoanBook
  /** What the last check has found, less what was taken since. */
  #allowanceBytes = 0
  #allowanceBytesMin = 0
  #overdraftBytes = 0
  #overdrawnBytes = 0

  constructor(book: LoanBook) {
    this.#book = book
  }

  /** Takes over what earlier leaders have lent. */
  restore(overdrawnBytes: number): void {
    this.#overdrawnBytes = overdrawnBytes
  }

  /** Called after each check of a full disk. @param spareBytes  what delayed messages and parents may use */
  handleCredit({ allowanceBytes, overdraftBytes }: DiskCredit, spareBytes: number): void {
    // Jobs that could do without must not take the last spare bytes, or the delayed jobs of all queues would stop.
    this.#allowanceBytesMin = Math.min(ALLOWANCE_BYTES_MIN, overdraftBytes / 4, spareBytes / 2 || overdraftBytes)
    this.#allowanceBytes = allowanceBytes
    this.#overdraftBytes = overdraftBytes
    if (allowanceBytes > 0) this.#setOverdrawn(0)
  }

  /**
   * Spare bytes in place of those that the overdraft has taken. A parent is stored again when its children have ended,
   * and only then can it free their results.
   */
  spareBytesOf({ overdraftBytes, spareMissingBytes = Number.POSITIVE_INFINITY }: DiskCredit): number {
    return Math.max(0, Math.min(this.#overdrawnBytes, overdraftBytes / 4) - spareMissingBytes)
  }

  /** Called when the disk has space again. */
  handleDiskSpace(): void {
    this.#allowanceBytesMin = 0
    this.#setOverdrawn(0)
  }

  /** Whether the bytes fit into the part of the overdraft that counts as allowance. */
  hasMinimumFor(bytes: number): boolean {
    return this.#overdrawnBytes + bytes <= this.#allowanceBytesMin
  }

  /** Takes the bytes out of the allowance. @returns false if they do not fit, and nothing was taken */
  take(bytes: number): boolean {
    if (bytes > this.#allowanceBytes) return this.overdraw(bytes, this.#allowanceBytesMin)
    this.#allowanceBytes -= bytes
    return true
  }

  /** Like {@link take}, out of the overdraft. */
  overdraw(bytes: number, bytesMax: number = this.#overdraftBytes): boolean {
    const fits = this.#overdrawnBytes + bytes <= bytesMax
    if (fits) this.#setOverdrawn(this.#overdrawnBytes + bytes)
    return fits
  }

  #setOverdrawn(bytes: number): void {
    if (bytes !== this.#overdrawnBytes) this.#book.set(OVERDRAWN, bytes)
    this.#overdrawnBytes = bytes
  }
}
