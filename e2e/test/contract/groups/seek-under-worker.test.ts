import { once } from 'node:events'
import type { GroupMessage } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gate, startJobWorld } from '../../support/clients/job-world.js'

test.each([
  ['seek back', 'worker', 'a'],
  ['seek back', 'batch worker', 'a'],
  ['purge', 'worker', 'b'],
])(
  'after a %s the next run of a key waits for the handler of a %s that ignores its signal',
  async (move, how, next) => {
    const { mq, other } = await startJobWorld()
    const { groups } = admin(mq)
    await groups.set('g', { filters: ['t'], orderBy: 'key' })
    const [steps, end] = [[] as string[], gate()]
    const handle = async ({ value, signal }: GroupMessage) => {
      if (steps.push(`start ${value}`) > 1) return
      await once(signal, 'abort')
      steps.push(signal.reason.code)
      await end.opened
      steps.push('end')
      throw signal.reason
    }
    const options = { group: 'g', concurrency: 2 }
    if (how === 'worker') other.worker('t', options, handle)
    else other.worker('t', { ...options, batch: { size: 2, waitMs: 1 } }, ([message]) => handle(message!))
    await mq.publish('t', 'a', { key: 'k' })
    await expect.poll(() => steps).toEqual(['start a'])
    await (move === 'purge' ? groups.purge('g') : groups.seek('g', 'earliest'))
    if (move === 'purge') await mq.publish('t', 'b', { key: 'k' })
    // A message without a key comes later, and does not wait.
    await mq.publish('t', 'free')
    await expect.poll(() => steps).toContain('start free')
    end.open()
    await expect.poll(() => steps).toEqual(['start a', 'MESSAGE_REASSIGNED', 'start free', 'end', `start ${next}`])
  },
)

test('a loop that never settles a message that a seek has taken gets it again after the ack timeout', async () => {
  const { mq, other } = await startJobWorld()
  const subscription = await other.subscribe('t', { group: 'g', ackTimeoutMs: 1_000 })
  await mq.publish('t', 'a')
  const { value: first } = await subscription.next()
  await first!.extend(Number.POSITIVE_INFINITY)
  await admin(mq).groups.seek('g', 'earliest')
  const { value: again } = await subscription.next()
  expect([first!.signal.aborted, again!.value, again!.attempt]).toEqual([true, 'a', 1])
  await again!.ack()
})
