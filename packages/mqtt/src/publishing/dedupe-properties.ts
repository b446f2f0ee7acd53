import { DEDUPE_ID_LENGTH_MAX, DEDUPE_MS_DEFAULT, DEDUPE_MS_MAX } from '@gomq/protocol'
import { MqttError } from '../codec/mqtt-error.js'
import type { Properties } from '../codec/properties.js'
import { ReasonCode } from '../codec/reason-code.js'

/** The id by which the broker recognises a repeated message, and for how many milliseconds it does so. */
export interface DedupeOptions {
  readonly dedupeId: string
  readonly dedupeMs: number
}

/**
 * Reads the user properties `dedupe-id` and `dedupe-ms` of a message. Returns undefined if there is no `dedupe-id`.
 * @throws MqttError  one of the values is not valid
 */
export function dedupeOf({ userProperties = [] }: Properties): DedupeOptions | undefined {
  const textOf = (name: string) => userProperties.find(([each]) => each === name)?.[1]
  const dedupeId = textOf('dedupe-id')
  if (dedupeId === undefined) return undefined
  const dedupeMs = Number(textOf('dedupe-ms') ?? DEDUPE_MS_DEFAULT)
  if (dedupeId === '' || dedupeId.length > DEDUPE_ID_LENGTH_MAX)
    refuse(`dedupe-id has ${dedupeId.length} characters; it must have 1 to ${DEDUPE_ID_LENGTH_MAX}`)
  if (!Number.isSafeInteger(dedupeMs) || dedupeMs < 1 || dedupeMs > DEDUPE_MS_MAX)
    refuse(`dedupe-ms is not a whole number of milliseconds from 1 to ${DEDUPE_MS_MAX}, which is 366 days`)
  return { dedupeId, dedupeMs }
}

function refuse(message: string): never {
  throw new MqttError(ReasonCode.IMPLEMENTATION_SPECIFIC, `the user property ${message}`)
}
