import { expect, test } from 'vitest'
import type { GroupMessage } from '../../../src/node/groups/group-message.js'
import { reassigned } from '../../../src/session/groups/message-losses.js'
import { memberWith } from '../../harness/group-member.js'

test('each of several messages that were acknowledged together has its own result, and a rejection that the program ignores does not end the process', async () => {
  const { subscription, membership } = memberWith(['a', 'b', 'c'])
  const messages = (await subscription.batches().next()).value as readonly GroupMessage[]
  const [a, b, c] = messages.map((message) => message.ack())
  const settlements = membership.takeSettlements()
  expect(settlements.map((settlement) => settlement.messages)).toEqual([[1, 0, 3]])
  settlements[0]!.finish((offset) => (offset === 0 ? null : reassigned('its time was over')))
  await expect(a).resolves.toBeUndefined()
  await expect(c).rejects.toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  // The program does not await this acknowledgement.
  await new Promise((resolve) => setTimeout(resolve, 0))
  await expect(b).rejects.toThrow('its time was over')
})

test('a message is postponed, and stays with the program if the delay is wrong', async () => {
  const { subscription, membership } = memberWith(['a'])
  const message = (await subscription.next()).value!
  await expect(message.postpone(-1)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  expect(message.isSettled).toBe(false)
  const postponed = message.postpone(1000)
  const [settlement] = membership.takeSettlements()
  expect(settlement).toMatchObject({ outcome: { kind: 'postponed', delayMs: 1000 } })
  settlement!.finish(() => null)
  await postponed
})
