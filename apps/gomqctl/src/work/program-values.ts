import { isUtf8 } from 'node:buffer'
import type { GroupMessage } from '@gomq/client'
import { jobTraitsOf } from '@gomq/protocol'
import { payloadOf } from '../output/format.js'
import type { ProgramEnd, ProgramInput } from './program-run.js'

/**
 * What a program gets of a message. No variable has the name of an option, such as `GOMQ_TOPIC`, because the program
 * may call gomqctl.
 */
export function inputOf(message: GroupMessage, words: readonly string[]): ProgramInput {
  const { topic, offset, attempt, jobId, tenant } = message
  const key = message.key === null ? undefined : Buffer.from(message.key)
  // A variable ends at NUL, and Node.js can only set it to UTF-8.
  const isText = key !== undefined && isUtf8(key) && !key.includes(0)
  return {
    words,
    variables: {
      GOMQ_MESSAGE_TOPIC: topic,
      GOMQ_MESSAGE_KEY: isText ? key.toString() : undefined,
      GOMQ_MESSAGE_KEY_BASE64: key?.toString('base64'),
      GOMQ_MESSAGE_ATTEMPT: String(attempt),
      GOMQ_MESSAGE_OFFSET: String(offset),
      GOMQ_MESSAGE_TENANT: tenant?.includes('\0') ? undefined : tenant,
      GOMQ_JOB_ID: jobId,
      GOMQ_JOB_KIND: jobTraitsOf(topic).kind,
    },
    stdin: payloadOf(message),
    keepsOutput: jobId !== undefined,
  }
}

/** The result of a job: text without its last line feed, or bytes; undefined if the program has printed nothing. */
export function resultOf({ output }: ProgramEnd): string | Uint8Array | undefined {
  if (output.byteLength === 0) return undefined
  return isUtf8(output) ? output.toString().replace(/\r?\n$/, '') : output
}

/**
 * The error for the group, which shows it as `exit code 3: ` and the end of standard error.
 * @param how  why gomqctl has stopped the program, if it has
 */
export function failureOf({ exitCode, signal, errorEnd }: ProgramEnd, how?: string): Error {
  const name = how ?? (signal === null ? `exit code ${exitCode}` : `ended by ${signal}`)
  const code = how === undefined ? (signal ?? exitCode) : 'TIMEOUT'
  // The stack of gomqctl says nothing about the program.
  return Object.assign(new Error(errorEnd || 'nothing on standard error'), { name, code, stack: '' })
}
