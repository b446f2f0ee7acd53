import { STATUS_CODES } from 'node:http'
import { ERROR_TABLE, type GomqError } from '../../errors.js'

/** A problem document (RFC 9457) for one of our errors. */
export function problemJson(
  {
    code,
    message: detail,
    subcode,
    jobIndex,
    field,
  }: Pick<GomqError, 'code' | 'message' | 'subcode' | 'jobIndex' | 'field'>,
  status: number = ERROR_TABLE[code].httpStatus,
  retriable: boolean = ERROR_TABLE[code].retriable,
): string {
  const title = STATUS_CODES[status]
  return JSON.stringify({ type: 'about:blank', title, status, detail, code, retriable, subcode, jobIndex, field })
}
