import { askBroker, type BrokerHttp, noBroker, queryOf } from './broker-http.js'

/** An entry of one of the broker's lists, as the HTTP API returns it. */
export type ListEntry = Readonly<Record<string, unknown>>

/** Entries to ask for in one page: the largest number that the broker allows. */
const PAGE_ENTRIES = 1000

/**
 * Reads a whole list of the broker, page by page.
 *
 * @param fields  query fields, for a list that needs some
 * @throws GomqError UNAVAILABLE     no server answers
 * @throws GomqError PROTOCOL_ERROR  the server that answers is not a GoMQ broker
 * @throws GomqError                 the error that the broker answers with
 */
export async function* pagesOf(
  broker: BrokerHttp,
  list: string,
  fields: Readonly<Record<string, string>> = {},
): AsyncGenerator<readonly ListEntry[], void> {
  let after: string | undefined
  for (;;) {
    const page = await fetchPage(broker, `/v1/${list}?${queryOf({ ...fields, limit: PAGE_ENTRIES, after })}`)
    yield page.items
    if (page.next === undefined) return
    if (page.next === after) throw noBroker(broker.http, 'it answers with the same page again')
    after = page.next
  }
}

interface Page {
  readonly items: readonly ListEntry[]
  readonly next?: string
}

async function fetchPage(broker: BrokerHttp, path: string): Promise<Page> {
  const page = await askBroker(broker, path)
  if (isPage(page)) return page
  throw noBroker(broker.http, 'status 200')
}

function isPage(body: unknown): body is Page {
  if (typeof body !== 'object' || body === null || !('items' in body) || !Array.isArray(body.items)) return false
  if ('next' in body && typeof body.next !== 'string') return false
  return body.items.every((item) => typeof item === 'object' && item !== null)
}
