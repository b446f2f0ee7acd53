import type { Rate, TenantInfo } from '../../tenants.js'
import { boolean, count, literal, nullable, object, optional, type Shape, string } from '../shape.js'

/** A tenant of a group. */
export const TENANT: Shape<TenantInfo> = object<TenantInfo>({
  name: string('Empty for messages without a tenant.'),
  inWork: count('Its messages in progress.'),
  queued: count('Its messages that wait for their turn, without those that wait for the time of a retry.'),
  oldestAt: nullable(count('When the oldest of them was stored, ms since 1970.')),
  waitsFor: nullable(
    literal(
      ['pause', 'limit', 'rate', 'key', 'consumer'],
      'What they wait for: the end of a pause, room below its limit, its rate, earlier messages with their key, or only a free consumer.',
    ),
  ),
  inWorkMax: count('The limit that applies to it; 0: none.'),
  rate: nullable(
    object<Rate>(
      {
        count: count('Messages.'),
        perMs: count('In so many ms.'),
        burst: optional(count('How many may follow each other at once.')),
      },
      'The rate that applies to it.',
    ),
  ),
  hasOwnLimits: boolean('Whether one of the two was set for this tenant alone.'),
  isPaused: boolean('Whether it is paused until somebody resumes it.'),
  pausedUntil: nullable(count('When the pause ends that a consumer has asked for, ms since 1970.')),
})
