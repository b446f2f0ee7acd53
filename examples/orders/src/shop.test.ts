import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { startTestBroker } from 'gomq/testing'
import { Shop } from './shop.js'

test('each order gets an invoice, and a reminder after a week if it is not paid', async () => {
  const broker = await startTestBroker()
  // In January each day in Berlin has 24 hours.
  broker.moveClock(Date.UTC(new Date().getUTCFullYear() + 1, 0, 1, 12) - Date.now())
  const mails: string[] = []
  const sendMail = async (to: string, text: string) => void mails.push(`${to}: ${text}`)
  const shop = await Shop.start({ brokerUrl: broker.url, port: 0, sendMail })
  const post = (path: string, body: unknown) =>
    fetch(shop.url + path, { method: 'POST', body: JSON.stringify(body), headers: { connection: 'close' } })
  const mailsWith = async (word: string, count: number) => {
    const found = () => mails.filter((mail) => mail.includes(word))
    while (found().length < count) await delay(10)
    return found().toSorted()
  }

  const ann = (await (await post('/orders', { customer: 'ann@example.com', total: 12.5 })).json()) as { id: string }
  assert.equal((await post('/orders', { customer: 'bob@example.com', total: 30 })).status, 201)
  assert.equal((await post('/orders', { customer: 'eve@example.com', total: -1 })).status, 400)
  assert.deepEqual(await mailsWith('please', 2), [
    'ann@example.com: please pay 12.5 for order-1001',
    'bob@example.com: please pay 30 for order-1002',
  ])

  await post(`/orders/${ann.id}/payment`, {})
  broker.moveClock(7 * 86_400_000)
  assert.deepEqual(await mailsWith('owe', 1), ['bob@example.com: you still owe us 30'])
  assert.equal((await mailsWith('sales', 7)).length, 7)

  await shop.stop()
  await broker.stop()
})
