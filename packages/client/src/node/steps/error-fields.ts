import { isDeepStrictEqual } from 'node:util'
import { STEP_ERROR_FIELDS_BYTES_MAX } from '@gomq/protocol'

const NOT_KEPT = new Set(['name', 'message', 'stack'])

/** The own fields of a thrown value that are plain JSON, as a JSON object. If not all fit, the largest are left out. */
export function fieldsOf(thrown: unknown): string {
  const names = typeof thrown === 'object' ? (unlessThrows(() => Object.keys(thrown!)) ?? []) : []
  const members = names.flatMap((name) => unlessThrows(() => memberOf(thrown as Record<string, unknown>, name)) ?? [])
  let bytes = 1
  const fits = (member: string) => (bytes += Buffer.byteLength(member) + 1) <= STEP_ERROR_FIELDS_BYTES_MAX
  return `{${members.toSorted((a, b) => Buffer.byteLength(a) - Buffer.byteLength(b)).filter(fits)}}`
}

/** Gives an error the fields from {@link fieldsOf}. An HTTP worker may have stored any text. */
export function restoreFields(error: Error, fields: string): void {
  unlessThrows(() => Object.defineProperties(error, Object.getOwnPropertyDescriptors({ ...JSON.parse(fields) })))
}

function memberOf(thrown: Record<string, unknown>, name: string): string | undefined {
  if (NOT_KEPT.has(name)) return undefined
  const value = thrown[name]
  const text = JSON.stringify(value)
  return isDeepStrictEqual(JSON.parse(text), value) ? `${JSON.stringify(name)}:${text}` : undefined
}

function unlessThrows<T>(run: () => T): T | undefined {
  try {
    return run()
  } catch {
    return undefined
  }
}
