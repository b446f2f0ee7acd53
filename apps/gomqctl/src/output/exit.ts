import { ERROR_TABLE, GomqError } from '@gomq/client'
import { CommanderError } from 'commander'
import { say, type TextStream } from './output.js'
import { prose } from './prose.js'

/** Exit codes in addition to those in the error table: from sysexits, and the codes that shells use. */
export const ExitCode = {
  OK: 0,
  USAGE: 64,
  DATA: 65,
  IO: 74,
  TEMPORARY: 75,
  NOT_EXECUTABLE: 126,
  NOT_FOUND: 127,
  INTERRUPTED: 130,
  TERMINATED: 143,
} as const

/** Ends a command with an exit code. The command has already printed everything. */
export class Exit extends Error {
  readonly exitCode: number

  constructor(exitCode: number) {
    super(`exit ${exitCode}`)
    this.exitCode = exitCode
  }
}

/** The error for an invalid command line. */
export function usageError(message: string, cause?: unknown): GomqError {
  return new GomqError('INVALID_ARGUMENT', message, { cause })
}

/** Prints the message of an error, and returns its exit code. */
export function explain(error: unknown, stderr: TextStream): number {
  if (error instanceof Exit) return error.exitCode
  // commander has already printed the error.
  if (error instanceof CommanderError) return error.exitCode === 0 ? ExitCode.OK : ExitCode.USAGE
  if (error instanceof GomqError) {
    say(stderr, prose(`gomqctl: ${error.message}\n`, stderr))
    return ERROR_TABLE[error.code].exitCode
  }
  say(
    stderr,
    `gomqctl: this is a bug, please report it: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`,
  )
  return ERROR_TABLE.INTERNAL.exitCode
}
