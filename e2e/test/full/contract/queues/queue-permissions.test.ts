import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { valuesOf } from '../../../support/clients/queue-world.js'
import { embeddedBroker } from '../../../support/processes/embedded-broker.js'

test('one permission covers the queues of a team, and tidying needs the permissions to add and to work', async () => {
  const broker = await embeddedBroker()
  const password = 'a-long-password'
  await admin(broker.url).users.add('root', { password, administer: ['#'] })
  const login = (user: string) => connect(broker.url.replace('//', `//${user}:${password}@`))
  await using root = await login('root')
  const granted = {
    team: { publish: ['shop/#'], subscribe: ['shop/#'] },
    adder: { publish: ['shop/#'] },
    outsider: { publish: ['hr/#'] },
    reader: { subscribe: ['shop/#'] },
  }
  for (const [user, permissions] of Object.entries(granted))
    await admin(root).users.add(user, { password, ...permissions })
  await using team = await login('team')
  await using adder = await login('adder')
  await using reader = await login('reader')
  const refused = { code: 'NOT_AUTHORIZED' }
  const { id } = await team.queue('shop/emails').add('of the team')
  for (const each of [adder.queues(), adder.queue('shop/emails')]) expect((await each.counts()).queued).toBe(1)
  await expect(adder.queue('shop/emails').whenEmpty({ timeoutMs: 300 })).rejects.toMatchObject({ code: 'TIMEOUT' })
  await adder.queue('shop/emails', { inWorkMax: 7, keep: { dead: { count: 1 } } }).add('of the adder')
  await adder
    .queue('shop/new', { inWorkMax: 7, keep: { dead: { count: 1 } }, deadLetterTopic: 'shop/x' })
    .schedule('s', { everyMs: 3_600_000 })
  await adder.queue('shop/new').schedules.remove('s')
  for (const name of ['$queues/shop/emails', '$queues/shop/new']) {
    const { inWorkMax, keep, deadLetterTopic } = await admin(root).groups.get(name)
    expect([inWorkMax, keep?.dead, deadLetterTopic]).toEqual([0, undefined, `${name}/$dead`])
  }
  await expect(team.queue('hr/pay').add(1)).rejects.toThrow('may not publish to the queue "hr/pay"')
  await expect(team.queue('hr/pay').counts()).rejects.toMatchObject(refused)
  await expect(team.queue('hr/pay').work(() => {}).ready).rejects.toMatchObject(refused)
  await expect(team.queue('shop/other', { deadLetterTopic: 'hr/x' }).add(1)).rejects.toMatchObject(refused)
  expect(await valuesOf(adder.queue('shop/emails').jobs())).toEqual(['of the adder'])
  await expect(adder.queue('shop/emails').job(id).get()).rejects.toMatchObject(refused)
  await expect(reader.queue('shop/emails').job(id).remove()).rejects.toMatchObject(refused)
  await expect(reader.queue('shop/emails').pause()).rejects.toMatchObject(refused)
  await expect(reader.queue('shop/emails').remove({ states: ['queued'] })).rejects.toMatchObject(refused)
  for (const user of [adder, reader])
    await expect(user.queues().job(id).update({ value: 1 })).rejects.toMatchObject(refused)
  await expect(adder.queues().job(id).logs()).rejects.toMatchObject(refused)
  await expect(team.queues(['hr/pay']).counts()).rejects.toMatchObject(refused)
  expect(await valuesOf(adder.queues().jobs())).toEqual(['of the adder'])
  for (const each of [adder.queues(), adder.queue('shop/emails')]) expect((await each.page()).total).toBe(1)
  expect((await reader.queues().page()).total).toBe(2)
  await expect(team.queue('hr/pay').page({ limit: 0 })).rejects.toMatchObject(refused)
  await using outsider = await login('outsider')
  expect(await outsider.queues().page()).toEqual({ jobs: [], total: 0 })
  for (const queue of [adder, reader, outsider].map((user) => user.queue('shop/emails')))
    for (const call of [() => queue.set({ maxAttempts: 1 }), () => queue.workers(), () => queue.delete()])
      await expect(call()).rejects.toMatchObject(refused)
  await expect(team.queue('shop/emails').set({ deadLetterTopic: 'hr/x' })).rejects.toMatchObject(refused)
  await expect(admin(reader).jobs.update(id, { receipt: 'any', body: 1 })).rejects.toMatchObject(refused)
  await adder.queue('shop/emails').schedule('digest', { everyMs: 86_400_000 }, 'private')
  const lists = await Promise.all([adder, reader].map((user) => user.schedules.list()))
  expect(lists.flat().map(({ value }) => value)).toEqual([undefined, 'private'])
  await team.queue('shop/emails').pause()
  expect(await team.queue('shop/emails').remove({ states: ['queued'] })).toBe(2)
})
