import { type Requester, requesterOf } from '../access/requester.js'
import type { Field, FieldTable, Parsed } from '../fields/field.js'
import type { HeldBytes } from '../fields/held-bytes.js'
import type { JsonSchema } from '../fields/json-schema.js'
import { parseQuery } from '../fields/query.js'
import type { Route } from '../route.js'
import { LISTING_LIMIT_DEFAULT, LISTING_QUERY, type ListingPage, listingSchema, pageOf } from './listing-page.js'

/** The entries that a request asks for, with the parameters of its query. */
export type ListRequest<Query extends FieldTable> = Parsed<Query> & {
  /** The list contains only what this requester may see. */
  readonly requester: Requester
  /** Largest number of entries to find: one more than the page may have, which shows that there is another page. */
  readonly countMax: number
}

/** A list that is served in pages, sorted by the position that `placeOf` returns. */
export interface Listing<Entry, Query extends FieldTable> {
  readonly path: string
  readonly summary: string
  /** Description of the answer, for the documentation. */
  readonly description: string
  /** Schema of an entry. */
  readonly schema: JsonSchema
  /** `user` by default: every user may request the list. */
  readonly right?: Route['right']
  /** {@link LISTING_QUERY} by default. */
  readonly query?: Query
  readonly problems?: readonly number[]
  /** Finds the entries after the position in the query's `after`. */
  find(request: ListRequest<Query>): readonly Entry[] | Promise<readonly Entry[]>
  placeOf(entry: Entry): string
}

/** The `GET` route of a list, which returns it in pages. */
export function listingRoute<
  Entry,
  Query extends FieldTable & { readonly limit: Field<number> } = typeof LISTING_QUERY,
>(held: HeldBytes, listing: Listing<Entry, Query>): Route {
  const { path, summary, description, schema, right = 'user', problems = [] } = listing
  const query = listing.query ?? (LISTING_QUERY as FieldTable as Query)
  return {
    method: 'GET',
    paths: [path],
    right,
    summary,
    query,
    answers: { 200: { description, schema: listingSchema(schema) } },
    problems,
    handle: async (request): Promise<ListingPage<Entry>> => {
      const parsed = parseQuery(request, query)
      const limit = (parsed.limit as number | undefined) ?? LISTING_LIMIT_DEFAULT
      const found = await listing.find({ ...parsed, requester: requesterOf(request), countMax: limit + 1 })
      return pageOf(found, limit, listing.placeOf, (bytes) => held.hold(request.raw, bytes))
    },
  }
}
