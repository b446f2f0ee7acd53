import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { connect, type GomqClient, type GroupMessage } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { connectAsync } from 'mqtt'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const broker = sharedBroker({ args: ['--mqtt', '127.0.0.1:0'] })

const byLevel = { topicLevel: 2 }
const POLL = { timeout: 20_000 }

async function post(path: string, body: object): Promise<{ items: Record<string, unknown>[] }> {
  const headers = { 'content-type': 'application/json' }
  const answer = await fetch(`${broker.httpUrl}/v1/${path}`, { method: 'POST', headers, body: JSON.stringify(body) })
  expect(answer.ok).toBe(true)
  return (await answer.json()) as never
}

/** Starts a worker with two places, which ends 2,000 of 5,000 jobs at once, and then hangs in the next two. */
async function hangAfterQuickJobs(mq: GomqClient, group: string, inWorkMax: number, stop: AbortSignal): Promise<void> {
  let started = 0
  const options = { group, concurrency: 2, tenants: { by: byLevel, inWorkMax }, signal: stop }
  await mq.worker<number>(`${group}/+`, options, async ({ value, signal }) => {
    started++
    if (value >= 2000) await new Promise((resolve) => signal.addEventListener('abort', resolve))
  }).ready
  await mq.publishAll(
    `${group}/acme`,
    Array.from({ length: 5000 }, (_, i) => i),
  )
  await expect.poll(() => started).toBe(2002)
}

test('14. under a limit a worker holds no more than it works on, also after many quick jobs', async () => {
  await using mq = await connect(broker.url)
  const stop = new AbortController()
  await hangAfterQuickJobs(mq, 'quick', 1000, stop.signal)
  expect(await mq.group('quick').tenants()).toMatchObject([{ name: 'acme', inWork: 2, queued: 2998 }])
  stop.abort()
})

test('without a limit a worker gives back what it has fetched ahead when its jobs become slow', async () => {
  await using mq = await connect(broker.url)
  const stop = new AbortController()
  await hangAfterQuickJobs(mq, 'ahead', 0, stop.signal)
  await expect.poll(() => mq.group('ahead').tenants(), POLL).toMatchObject([{ name: 'acme', inWork: 2, queued: 2998 }])
  stop.abort()
})

test('25 to 27. messages of all origins wait for their tenant, count as lag, and say why', async () => {
  await using mq = await connect(broker.url)
  const ctl = async (...args: string[]) => (await gomqctl(broker, args)).stdout
  await ctl('groups', 'set', 'origins', 'origins/+', '--tenants', 'topic-level=2,in-work-max=1')
  const group = mq.group('origins')
  await group.add('origins/acme', 'a job')
  const tx = mq.transaction()
  tx.publish('origins/acme', 'in a transaction')
  await tx.commit()
  await mq.publish('origins/acme', 'delayed', { delayMs: 1 })
  await mq.schedule('origins', { everyMs: 86_400_000 }, 'origins/acme', 'scheduled')
  await admin(mq).schedules.run('origins')
  await post('publish', { topic: 'origins/acme', body: 'over HTTP' })
  const device = await connectAsync(broker.mqttUrl)
  await device.publishAsync('origins/acme', 'over MQTT', { qos: 1 })
  await device.endAsync()
  const { offset } = await mq.publish('origins/acme', 'the last one')
  await mq.publish('origins/globex', 'small')

  const { items } = await post('groups/take', { name: 'origins', max: 10 })
  expect(items.map(({ tenant }) => tenant)).toEqual(['acme', 'globex'])
  await post('groups/settle', { items: [{ receipt: items[1]!['receipt'], outcome: 'done' }] })
  await expect.poll(() => admin(mq).groups.get('origins'), POLL).toMatchObject({ lag: 6, isLagExact: true, inWork: 1 })
  expect(await ctl('why', 'origins/acme', `${offset}`)).toContain('waits: tenant acme has 1 of 1 in work')
  expect(await ctl('why', 'origins/globex', `${items[1]!['offset']}`)).toContain('group origins: done')
  expect(await ctl('groups', 'tenants', 'origins')).toMatch(/^acme\t1\t6\t.*\t1\t\thas 1 of 1 in work\n$/)

  const pause = { receipt: items[0]!['receipt'], outcome: 'returned', delayMs: 3_600_000, wholeTenant: true }
  await post('groups/settle', { items: [pause] })
  await broker.kill()
  await broker.restart()
  expect(await ctl('why', 'origins/acme', `${offset}`)).toContain('waits: tenant acme is paused until')
  await ctl('groups', 'set-tenant', 'origins', 'acme', '--resume', '--in-work-max', '3')
  await expect
    .poll(() => group.tenants(), POLL)
    .toMatchObject([{ inWorkMax: 3, hasOwnLimits: true, pausedUntil: null }])
  // A request is answered as soon as it has one message, and a restarted broker reads the others from the disk.
  const take = async (waitMs: number) => (await post('groups/take', { name: 'origins', max: 10, waitMs })).items.length
  let taken = 0
  await expect.poll(async () => (taken += await take(20_000))).toBeGreaterThanOrEqual(3)
  expect(taken + (await take(500))).toBe(3)
})

test('a handler in a thread knows its tenant and pauses it', async () => {
  await using mq = await connect(broker.url)
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(
    file,
    "export default (m) => m.tenant === 'busy' ? m.postpone(3_600_000, { wholeTenant: true }) : m.tenant",
  )
  await mq.worker('threads', { group: 'threads', tenants: { by: 'key' } }, pathToFileURL(file)).ready
  const group = mq.group('threads')
  for (let i = 0; i < 2; i++) await group.add('threads', i, { key: 'busy' })
  expect(await (await group.add('threads', 2, { key: 'calm' })).result()).toBe('calm')
  expect(await (await group.add('threads', 3)).result()).toBe('')
  expect(await group.tenants()).toMatchObject([{ name: 'busy', queued: 1, waitsFor: 'pause' }])
})

test('a handler pauses a group without tenants, and cannot pause a tenant there', async () => {
  await using mq = await connect(broker.url)
  const messages = await mq.subscribe('plain', { group: 'plain', ack: 'manual' })
  await mq.publishAll('plain', ['a', 'b'])
  const first = (await messages.next()).value as GroupMessage
  expect(first.tenant).toBeUndefined()
  await expect(first.postpone(1000, { wholeTenant: true })).rejects.toThrow('needs a group with tenants')
  await expect(mq.group('plain').tenants()).rejects.toThrow('has no tenants')
  await first.postpone(3_600_000, { wholeGroup: true })
  expect(await admin(mq).groups.get('plain')).toMatchObject({ pausedUntil: expect.any(Number) })
  await admin(mq).groups.resume('plain')
  expect((await messages.next()).value?.value).toBe('b')
})
