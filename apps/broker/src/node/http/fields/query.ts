import { type FieldTable, type Parsed, parseFields } from '@gomq/api'
import { GomqError } from '@gomq/protocol'
import type { FastifyRequest } from 'fastify'

/**
 * Matches a `+` that is a whole level of a topic or filter in a query. In a query `+` means a space, but here the user
 * surely meant the wildcard.
 */
const BARE_WILDCARD = /[?&](?:topic|filter)=(?:[^&]*(?:\/|%2f))?\+(?:\/|%2f|&|$)/i

/**
 * Parses the query of a request.
 * @throws GomqError INVALID_ARGUMENT  the query is not percent-encoded UTF-8, or has a wildcard that is not encoded;
 *   also the errors of {@link parseFields}
 */
export function parseQuery<Table extends FieldTable>(request: FastifyRequest, table: Table): Parsed<Table> {
  try {
    // The query parser treats an invalid escape as plain text, so the escapes are checked here.
    if (request.url.includes('%')) decodeURIComponent(request.url)
  } catch (cause) {
    throw new GomqError('INVALID_ARGUMENT', 'the query is not valid percent-encoded UTF-8', { cause })
  }
  if (BARE_WILDCARD.test(request.url))
    throw new GomqError(
      'INVALID_ARGUMENT',
      "a '+' in an address stands for a space; write the wildcard as %2B, and a space as %20",
    )
  return parseFields(table, request.query as Record<string, unknown>, 'query parameter')
}
