import type { ErrorCode } from '@gomq/protocol'

/** The number of refused connections and requests, by error code. */
export class RefusalCounts extends Map<ErrorCode, number> {
  /** @internal */
  add(code: ErrorCode): void {
    this.set(code, (this.get(code) ?? 0) + 1)
  }
}
