/** The header Date has whole seconds, and servers keep its text for up to another second. */
const DATE_LAG_MS = 2000

let aheadMs = 0

/** The broker's time. By a browser's wrong clock, fresh jobs would seem stuck, or stuck ones fresh. */
export function brokerNowMs(): number {
  return Date.now() + aheadMs
}

/** Corrects the clock if an answer's header Date is not between the browser's times of the request and the answer. */
export function handleBrokerDate(date: string | null, sentMs: number, answeredMs: number): void {
  const dateMs = Date.parse(date ?? '')
  if (dateMs > answeredMs + aheadMs) aheadMs = dateMs - answeredMs
  else if (dateMs + DATE_LAG_MS < sentMs + aheadMs) aheadMs = dateMs + DATE_LAG_MS - sentMs
}
