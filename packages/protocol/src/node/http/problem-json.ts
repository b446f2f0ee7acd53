import { STATUS_CODES } from 'node:http'
import { ERROR_TABLE, type ErrorCode } from '../../errors.js'

/** A problem document (RFC 9457) for one of our error codes. */
export function problemJson(
  code: ErrorCode,
  detail: string,
  status: number = ERROR_TABLE[code].httpStatus,
  retriable: boolean = ERROR_TABLE[code].retriable,
): string {
  return JSON.stringify({ type: 'about:blank', title: STATUS_CODES[status], status, detail, code, retriable })
}
