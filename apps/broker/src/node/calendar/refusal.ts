import { GomqError, shown } from '@gomq/protocol'

/** The fields of a cron expression in their order, for error messages. */
export const FIELDS = 'minute, hour, day of month, month, day of week'

/** The error for a cron expression. @param reason  continues the sentence that begins with the expression */
export function refusal(cron: string, reason: string): GomqError {
  return new GomqError('INVALID_ARGUMENT', `the cron expression ${shown(cron)} ${reason}`, { field: 'cron' })
}
