import { describe, expect, test, vi } from 'vitest'
import { ERROR_TABLE, type ErrorCode, errorCodeFromWire, GomqError, InvariantError, invariant } from '../src/errors.js'

const entries = Object.entries(ERROR_TABLE) as [ErrorCode, (typeof ERROR_TABLE)[ErrorCode]][]

/** The released wire numbers. A number never changes, and is never used for another code. */
const RELEASED: Record<string, number> = {
  UNSPECIFIED: 1,
  INTERNAL: 2,
  INVALID_ARGUMENT: 3,
  MALFORMED_FRAME: 10,
  FRAME_TOO_LARGE: 11,
  PROTOCOL_ERROR: 12,
  UNSUPPORTED_VERSION: 13,
  UNSUPPORTED_FEATURE: 14,
  CONNECT_TIMEOUT: 15,
  KEEP_ALIVE_TIMEOUT: 16,
  SESSION_TAKEN_OVER: 17,
  SLOW_CONSUMER: 18,
  SHUTTING_DOWN: 19,
  AUTH_FAILED: 30,
  NOT_AUTHORIZED: 31,
  INVALID_TOPIC: 40,
  INVALID_FILTER: 41,
  MESSAGE_TOO_LARGE: 42,
  MALFORMED_BATCH: 43,
  OUT_OF_SEQUENCE: 44,
  PRODUCER_FENCED: 45,
  OUTCOME_UNKNOWN: 46,
  BAD_RECORD: 47,
  LIMIT_EXCEEDED: 48,
  NO_SUCH_SUBSCRIPTION: 60,
  SUBSCRIPTION_IN_USE: 61,
  OFFSET_OUT_OF_RANGE: 62,
  CORRUPT_BATCH: 80,
  CORRUPT_LOG: 81,
  STORAGE_FAILED: 82,
  DISK_FULL: 83,
  DATA_DIR_LOCKED: 84,
  UNSUPPORTED_FORMAT: 85,
  NOT_LEADER: 100,
  NO_LEADER: 101,
  UNAVAILABLE: 120,
  CONNECTION_LOST: 121,
  TIMEOUT: 122,
  ABORTED: 123,
  CLOSED: 124,
  BUFFER_FULL: 125,
  CONFIG_INVALID: 140,
}

describe('the error table', () => {
  test('has unique wire numbers of 16 bits, without 0, which means success', () => {
    const numbers = entries.map(([, entry]) => entry.wire)
    expect(new Set(numbers).size).toBe(numbers.length)
    for (const wire of numbers) expect(Number.isInteger(wire) && wire >= 1 && wire <= 65_535).toBe(true)
  })

  test('does not change the meaning of a released wire number', () => {
    for (const [code, wire] of Object.entries(RELEASED)) expect(errorCodeFromWire(wire)).toBe(code)
  })

  test('has the exit codes of sysexits that gomqctl documents, and HTTP statuses that are errors', () => {
    for (const [code, entry] of entries) {
      expect([64, 65, 69, 70, 75, 77, 78], code).toContain(entry.exitCode)
      expect(entry.httpStatus >= 400 && entry.httpStatus < 600, code).toBe(true)
    }
  })

  test('has a summary of one sentence for every code', () => {
    for (const [code, entry] of entries) expect(entry.summary, code).toMatch(/^[A-Z].+\.$/)
  })

  test('maps every number to its code, and an unknown number to UNSPECIFIED', () => {
    for (const [code, entry] of entries) expect(errorCodeFromWire(entry.wire)).toBe(code)
    for (const wire of [0, -1, 99, 65_535, 1.5]) expect(errorCodeFromWire(wire)).toBe('UNSPECIFIED')
  })
})

describe('GomqError', () => {
  test('has a code, a message and a cause, and says whether a retry may help', () => {
    const cause = new Error('inner')
    const error = new GomqError('DISK_FULL', 'no space', { cause })
    expect(error).toBeInstanceOf(Error)
    expect([error.name, error.code, error.message, error.cause, error.retriable]).toEqual([
      'GomqError',
      'DISK_FULL',
      'no space',
      cause,
      true,
    ])
    expect(new GomqError('INVALID_TOPIC', '').retriable).toBe(false)
  })

  test('from returns a GomqError unchanged, and wraps any other error as its cause', () => {
    const error = new GomqError('TIMEOUT', 'late')
    expect(GomqError.from(error)).toBe(error)
    const plain = new TypeError('odd')
    expect(GomqError.from(plain)).toMatchObject({ code: 'INTERNAL', message: 'odd', cause: plain })
    expect(GomqError.from('text', 'ABORTED')).toMatchObject({ code: 'ABORTED', message: 'text', cause: 'text' })
  })

  test('instanceof recognizes errors from another copy of the class, and a subclass only its own', async () => {
    vi.resetModules()
    const copy = await import('../src/errors.js')
    expect(copy.GomqError).not.toBe(GomqError)
    const foreign = new copy.GomqError('TIMEOUT', 'late')
    class Narrow extends GomqError {}
    expect([foreign instanceof GomqError, new Narrow('TIMEOUT', '') instanceof GomqError]).toEqual([true, true])
    expect([foreign instanceof Narrow, new GomqError('TIMEOUT', '') instanceof Narrow]).toEqual([false, false])
    expect([new Error('late') instanceof GomqError, (null as unknown) instanceof GomqError]).toEqual([false, false])
  })
})

test('a true invariant does nothing, and a false one throws an error that is not a GomqError', () => {
  invariant(true, 'fine')
  expect(() => invariant(false, 'two leaders')).toThrow(InvariantError)
  expect(() => invariant(0, 'two leaders')).toThrow('invariant broken: two leaders')
})
