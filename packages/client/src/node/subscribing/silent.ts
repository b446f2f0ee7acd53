/** Returns the same promise, marked as handled, so that its rejection does not end the process. */
export function silent<T>(promise: Promise<T>): Promise<T> {
  promise.catch(() => {})
  return promise
}
