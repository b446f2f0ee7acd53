import type { JsonSchema } from '../../../packages/api/src/json-schema.js'
import { isInQuery } from '../../../packages/api/src/operation.js'
import { OPERATIONS, type OperationName } from '../../../packages/api/src/operation-table.js'
import { PREVIEW } from '../../../packages/api/src/parts/effect.js'
import { fieldsOf } from '../../../packages/api/src/request-fields.js'
import { PERMISSION_WORDS, type RequiredPermission } from '../../../packages/api/src/required-permission.js'
import { markdownTable } from './printed-block.js'

type AnyOperation = (typeof OPERATIONS)[OperationName]

/** The page explains these fields once for all lists. */
const PAGING = ['after', 'limit']

/** Every admin operation with its permission, its input and its answer. */
export function printOperations(): string {
  const operations = Object.values(OPERATIONS).sort((a, b) => Number(a.path > b.path) - Number(a.path < b.path))
  /** For each table of an answer, the operation under which it stands. */
  const places = new Map<string, string>()
  return operations
    .flatMap((operation) => {
      const { method, path, summary, answer } = operation
      const title = `${method} ${path}`
      const entry = entryOf(answer.shape.schema)
      const answers = (answer.shape.schema['oneOf'] as JsonSchema[] | undefined) ?? [entry ?? answer.shape.schema]
      const tables = answers
        .filter((schema) => schema !== PREVIEW.schema)
        .map((schema) => {
          const rows = rowsOf(schema).filter(([name]) => !/^`effect[`[]/.test(name!))
          const table = markdownTable(['answer', 'type', 'meaning'], rows)
          const place = places.get(table)
          if (place !== undefined) return `The fields are as in [${place}](#${anchorOf(place)}).`
          places.set(table, title)
          return table
        })
      return [
        `### ${title}`,
        `${summary} Permission: ${permissionOf(operation)}.`,
        ...inputOf(operation, entry !== undefined),
        entry ? 'The answer is a [list](#lists) of these entries.' : answer.description,
        ...tables,
        ...('dryRun' in operation.input ? ['The answer has an [`effect`](#effects).'] : []),
      ]
    })
    .join('\n\n')
}

/** The fields of an effect, which the page explains once for all changes. */
export function printEffect(): string {
  return markdownTable(['answer', 'type', 'meaning'], rowsOf(PREVIEW.schema))
}

/** A route's permission in words. A POST that needs `subscribe` is a worker's, which a queue or an owner restricts. */
export function permissionOf({
  method,
  permission,
}: {
  readonly method: string
  readonly permission: RequiredPermission
}): string {
  return method === 'POST' && permission === 'subscribe'
    ? 'subscribe to the topics or the queue; for a queue also publish, administer or own it; for a group with an owner also administer or own it'
    : PERMISSION_WORDS[permission]
}

function inputOf(operation: AnyOperation, isList: boolean): string[] {
  const rows = Object.entries(fieldsOf(operation))
    .filter(([name]) => !isList || !PAGING.includes(name))
    .flatMap(([name, { schema, isRequired }]) =>
      inputRowsOf(name, isInQuery(operation, name) ? 'query' : 'body', schema, Boolean(isRequired)),
    )
  return rows.length === 0 ? [] : [markdownTable(['input', 'in', 'type', 'meaning'], rows)]
}

/** The row of an input, and the rows of its fields or of its items' fields. */
function inputRowsOf(name: string, place: string, schema: JsonSchema, isRequired: boolean): string[][] {
  const items = schema['items'] as JsonSchema | undefined
  const required = ((items ?? schema)['required'] ?? []) as string[]
  const type = `${typeOf(schema)}${boundsOf(schema)}${isRequired ? '; required' : ''}${defaultOf(schema)}`
  return [
    [`\`${name}\``, place, type, String(schema['description'] ?? '')],
    ...Object.entries(propertiesOf(items ?? schema)).flatMap(([field, property]) =>
      inputRowsOf(`${name}${items ? '[]' : ''}.${field}`, place, property, required.includes(field)),
    ),
  ]
}

/** The schema of the entries, if the answer is a page of a list. */
function entryOf(schema: JsonSchema): JsonSchema | undefined {
  const { items, next } = propertiesOf(schema)
  return next?.['type'] === 'string' ? (items?.['items'] as JsonSchema | undefined) : undefined
}

function rowsOf(schema: JsonSchema, prefix = ''): string[][] {
  return Object.entries(propertiesOf(schema)).flatMap(([name, property]) => {
    const isRequired = (schema['required'] as string[]).includes(name)
    const items = property['items'] as JsonSchema | undefined
    return [
      [
        `\`${prefix}${name}\``,
        typeOf(property) + (isRequired ? '' : '; optional'),
        String(property['description'] ?? ''),
      ],
      ...rowsOf(items ?? property, `${prefix}${name}${items ? '[]' : ''}.`),
    ]
  })
}

function propertiesOf(schema: JsonSchema): Readonly<Record<string, JsonSchema>> {
  return (schema['properties'] ?? {}) as Record<string, JsonSchema>
}

function typeOf(schema: JsonSchema): string {
  const { type, items, oneOf, enum: values = 'const' in schema ? [schema['const']] : undefined } = schema
  if (Array.isArray(values)) return values.map((value) => `\`${value}\``).join(', ')
  if (Array.isArray(oneOf)) return [...new Set(oneOf.map(typeOf))].join(' or ')
  if (items !== undefined) return `list of ${typeOf(items as JsonSchema)}`
  return type === undefined ? 'any' : [type].flat().join(' or ')
}

function boundsOf({ minimum, maximum }: JsonSchema): string {
  const isBounded = typeof maximum === 'number' && maximum < Number.MAX_SAFE_INTEGER
  return isBounded ? `, ${minimum} to ${maximum.toLocaleString('en-US')}` : ''
}

function defaultOf({ default: value }: JsonSchema): string {
  return value === undefined ? '' : `; default \`${typeof value === 'string' ? value : JSON.stringify(value)}\``
}

function anchorOf(title: string): string {
  return title.toLowerCase().replaceAll('/', '').replace(' ', '-')
}
