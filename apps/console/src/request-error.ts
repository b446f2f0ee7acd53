/** A failed request, with a message for the reader of the page. */
export class RequestError extends Error {
  /** Whether the request failed only because the user lacks a permission. */
  readonly isForbidden: boolean
  /** Whether the broker works, and has nothing to show: the thing is forbidden, or does not exist. */
  readonly isFinal: boolean
  /** The HTTP status of the broker's refusal; 0 for other failures. */
  readonly status: number
  /** The name of the field that it concerns, such as `rate.burst`. */
  readonly field: string | undefined

  constructor(message: string, status: number = 0, field?: string) {
    super(message)
    this.isForbidden = status === 403
    this.isFinal = status === 403 || status === 404
    this.status = status
    this.field = field
  }
}
