import { isDeepStrictEqual } from 'node:util'
import type { StandardSchema } from './standard-schema.js'

/** The part of a JSON Schema that names the types of a value. */
interface JsonSchema {
  readonly type?: string | readonly string[]
  readonly anyOf?: readonly JsonSchema[]
}

/** What a library adds to a schema if it implements Standard JSON Schema. */
interface Described {
  readonly jsonSchema?: Record<'input' | 'output', (options: { target: string; libraryOptions: object }) => JsonSchema>
}

/**
 * Whether the schema has made `output` by coercing null, a boolean or a list, as `Number(null)` makes 0.
 *
 * Standard Schema does not tell a coercion from a transformation. So the schema gets a stand-in, which has only its
 * primitive value in common with the input. A schema that looks at the input's type treats the two differently.
 */
export async function isCoerced(schema: StandardSchema, input: unknown, output: unknown): Promise<boolean> {
  const type = input === null ? 'null' : Array.isArray(input) ? 'array' : typeof input
  if (!['null', 'array', 'boolean'].includes(type) || isDeepStrictEqual(input, output)) return false
  let isConverted = false
  const standIn = {
    [Symbol.toPrimitive]: () => {
      isConverted = true
      return type === 'array' ? String(input) : input
    },
  }
  const probed = await outputOf(schema, standIn)
  if (probed === undefined || !isConverted || convertsOnPurpose(schema, type)) return false
  // Another output proves nothing if the schema adds a time or a random id.
  return isDeepStrictEqual(probed.value, output) || !isDeepStrictEqual((await outputOf(schema, input))?.value, output)
}

/** Undefined if the schema refuses the input, or throws. */
async function outputOf(schema: StandardSchema, input: unknown): Promise<{ readonly value: unknown } | undefined> {
  try {
    const result = await schema['~standard'].validate(input)
    return result.issues === undefined ? result : undefined
  } catch {
    return undefined
  }
}

/** Whether the schema names the type as an input but not as an output, as a nullable one that turns null into 0. */
function convertsOnPurpose(schema: StandardSchema, name: string): boolean {
  const typesOf = ({ type = [], anyOf = [] }: JsonSchema): string[] => [type, ...anyOf.map(typesOf)].flat()
  // Without this option, zod refuses to describe a schema with a date.
  const options = { target: 'draft-2020-12', libraryOptions: { unrepresentable: 'any' } }
  try {
    const { jsonSchema } = schema['~standard'] as Described
    const names = (side: 'input' | 'output') => typesOf(jsonSchema?.[side](options) ?? {}).includes(name)
    return names('input') && !names('output')
  } catch {
    return false
  }
}
