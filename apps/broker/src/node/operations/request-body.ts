import { type FieldTable, type Parsed, parseFields, refuse } from '@gomq/api'

/**
 * Parses the fields of a JSON body.
 * @param example  a valid body, shown in the error if the body is not an object
 * @throws GomqError INVALID_ARGUMENT  the body is not an object; also the errors of {@link parseFields}
 */
export function parseBody<Table extends FieldTable>(table: Table, body: unknown, example: string): Parsed<Table> {
  if (typeof body !== 'object' || body === null || Array.isArray(body))
    return refuse(`the body is not a JSON object; send ${example}`)
  return parseFields(table, body as Record<string, unknown>, 'field', Date.now())
}
