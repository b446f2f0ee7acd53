import type { SomeGroupSettings } from '@gomq/api'
import { groupOfQueue, jobTopicOf, queueOf, redrivePolicyOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Requester } from '../requester.js'

/**
 * Checks the permission to set the label with a redrive policy of SQS. The broker makes the copies, so a user could
 * otherwise read one queue, or write to another, without the permission.
 * @throws GomqError NOT_AUTHORIZED; INVALID_ARGUMENT  the target does not allow this source
 */
export async function checkRedrivePermissions(
  broker: Broker,
  requester: Requester,
  group: string,
  { labels }: SomeGroupSettings,
): Promise<void> {
  const policy = redrivePolicyOf(group, labels)
  if (policy === undefined) return
  const target = groupOfQueue(policy.target)
  if (!requester.isAdministrator || requester.isDenied(target)) {
    requester.reads(group)
    requester.publishes(jobTopicOf(target, {}))
  }
  const settings = broker.listing.settingsOf(target)
  if (settings) (await import('@gomq/sqs')).checkRedriveAllowed(queueOf(group)!, policy, settings)
}
