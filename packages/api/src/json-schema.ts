/** A schema in JSON Schema 2020-12, which OpenAPI 3.1 uses. */
export interface JsonSchema {
  readonly [keyword: string]: unknown
}

/**
 * The schema of an object with exactly these properties.
 * @param optional  names of the properties that may be missing
 */
export function objectSchema(
  properties: { readonly [name: string]: JsonSchema },
  optional: readonly string[] = [],
): JsonSchema {
  return {
    type: 'object',
    properties,
    required: Object.keys(properties).filter((name) => !optional.includes(name)),
    additionalProperties: false,
  }
}

/** A count or an offset: an integer from 0. */
export function countSchema(description: string): JsonSchema {
  return { type: 'integer', minimum: 0, description }
}
