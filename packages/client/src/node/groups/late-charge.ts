import { warnOnce } from '../options/option-rules.js'

/** Called for a charge that no rate can count any more. */
export function warnOfLateCharge(): void {
  warnOnce(
    'late charge',
    'charge() was called after its attempt had ended, so that cost is not counted; charge before the handler returns, and before calls such as ack, fail and suspend',
  )
}
