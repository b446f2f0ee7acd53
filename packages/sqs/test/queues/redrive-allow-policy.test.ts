import { completeGroupSettings, REDRIVE_LABEL, redrivePolicyOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { checkRedriveAllowed } from '../../src/queues/queue.js'
import { parseAllowPolicy } from '../../src/queues/redrive-allow-policy.js'

const arnOf = (name: string) => `arn:aws:sqs:::${name}`

/** Makes a queue with this policy the dead-letter queue of `orders`. */
function check(allowPolicy: object): void {
  const text = JSON.stringify({ deadLetterTargetArn: arnOf('dead'), maxReceiveCount: 3 })
  const policy = redrivePolicyOf('$queues/orders', { [REDRIVE_LABEL]: text })!
  const labels = { 'sqs:RedriveAllowPolicy': JSON.stringify(allowPolicy) }
  checkRedriveAllowed('orders', policy, completeGroupSettings('$queues/dead', { labels }))
}

test.each([{ redrivePermission: 'allowAll' }, { redrivePermission: 'byQueue', sourceQueueArns: [arnOf('orders')] }])(
  '%j allows the source orders',
  (policy) => {
    expect(() => check(policy)).not.toThrow()
  },
)

test.each([{ redrivePermission: 'denyAll' }, { redrivePermission: 'byQueue', sourceQueueArns: [arnOf('orders-eu')] }])(
  '%j refuses the source orders',
  (policy) => {
    expect(() => check(policy)).toThrow('does not allow the queue orders')
  },
)

test.each([{ redrivePermission: 'byQueue' }, { redrivePermission: 'denyAll', sourceQueueArns: [arnOf('orders')] }])(
  '%j is not valid',
  (policy) => {
    expect(parseAllowPolicy(JSON.stringify(policy))).toBeUndefined()
  },
)
