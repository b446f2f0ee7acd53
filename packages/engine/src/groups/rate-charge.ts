import { AwaitedRecord } from '../log/awaited-record.js'

/** What some handouts use of quotas and bursts. They leave the broker when its record has committed. */
export class RateCharge extends AwaitedRecord {}
