/** A failed request, with a message for the reader of the page. */
export class RequestError extends Error {
  /** Whether the request failed only because the user lacks a permission. */
  readonly isForbidden: boolean
  /** The HTTP status of the broker's refusal; 0 for other failures. */
  readonly status: number
  /** The name of the form's field that it concerns, if the page itself has found the fault. */
  readonly field: string | undefined

  constructor(message: string, status: number = 0, field?: string) {
    super(message)
    this.isForbidden = status === 403
    this.status = status
    this.field = field
  }
}
