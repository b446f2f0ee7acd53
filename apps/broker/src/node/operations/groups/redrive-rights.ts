import type { SomeGroupSettings } from '@gomq/api/internal'
import { groupOfQueue, jobTopicOf } from '@gomq/protocol/internal'
import type { Requester } from '../requester.js'

/**
 * Checks the right to set the label with a redrive policy of SQS. Its copies are made with a worker's rights, so a
 * user could otherwise read one queue, or write to another, without the right.
 * @throws GomqError NOT_AUTHORIZED
 */
export async function checkRedriveRights(
  requester: Requester,
  group: string,
  { labels }: SomeGroupSettings,
): Promise<void> {
  if (labels === undefined || requester.isAdministrator) return
  const target = (await import('@gomq/sqs/internal')).redriveTargetIn(labels)
  if (target === undefined) return
  requester.reads(group)
  requester.publishes(jobTopicOf(groupOfQueue(target), {}))
}
