import { connect } from '@gomq/client'
import { beforeAll, describe, expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'

const LARGE = 'x'.repeat(3_000_000)
/** Many messages in each batch, so that a batch is far larger than the lowered limit. */
const MANY = Array.from({ length: 2_000 }, (_, i) => `${i} ${'y'.repeat(90)}`)

const broker = sharedBroker()

beforeAll(async () => {
  await using mq = await connect(broker.url)
  await mq.publish('large', LARGE, { retain: true })
  await mq.publishAll('many', MANY)
  await broker.restart({ args: ['--message-bytes-max', '1KiB'] })
})

describe('a broker whose message limit is now lower than the size of stored batches', () => {
  test('delivers them to clients without closing a connection', async () => {
    await using mq = await connect(broker.url)
    let losses = 0
    mq.on('disconnected', () => losses++)
    const all = await mq.subscribe('#', { from: 'earliest' })
    const texts: string[] = []
    for await (const message of all) if (texts.push(message.text) === 1 + MANY.length) break
    expect(texts).toEqual([LARGE, ...MANY])
    expect(losses).toBe(0)
  })

  test('returns them over HTTP as a page and as events', async () => {
    const page = await fetch(`${broker.httpUrl}/v1/messages?topic=large`)
    expect(((await page.json()) as { message_list: { value: string }[] }).message_list[0]!.value).toBe(LARGE)
    const events = await fetch(`${broker.httpUrl}/v1/subscribe?topic=large&from=earliest`)
    let text = ''
    for await (const chunk of events.body!.pipeThrough(new TextDecoderStream())) {
      text += chunk
      if (text.length > LARGE.length) break
    }
    expect(text).toContain(LARGE.slice(0, 1_000_000))
  })

  test('shows them to gomqctl', async () => {
    const read = await gomqctl(broker, ['-t', 'large', 'sub', '--from', 'earliest', '-n', '1', '-F', 'raw'])
    expect([read.code, read.bytes.byteLength]).toEqual([0, LARGE.length])
  })

  test('refuses new messages above the limit, and accepts those below', async () => {
    await using mq = await connect(broker.url)
    await expect(mq.publish('new', 'x'.repeat(1025))).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
    await mq.publish('new', 'x'.repeat(1024))
    expect(await readAll(broker.url, 'new')).toHaveLength(1)
  })
})
