import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { connect, createServer } from 'node:net'
import { promisify } from 'node:util'
import { type GomqClient, sharedClient } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { freePort } from '@gomq/test-support'
import { expect, onTestFinished, test, vi } from 'vitest'
import { queueWorld } from '../../support/clients/queue-world.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

test('any call may be the first, and nothing connects before it', async () => {
  const { broker, other } = await queueWorld()
  const calls: ((mq: GomqClient) => Promise<unknown>)[] = [
    (mq) => mq.queue('q').add(1, { kind: 'a', delayMs: 1 }),
    (mq) => mq.queue('q').addAll([{ value: 1 }]),
    (mq) => mq.queue('q').counts(),
    (mq) => mq.queue('q').work(() => {}).ready,
    (mq) => mq.queue('q').schedule('s', { cron: '@daily' }),
    (mq) => mq.publish('t', 1, { dedupeId: 'a' }),
    (mq) => mq.publishAll('t', [1, 2]),
    (mq) => mq.subscribe('t'),
  ]
  for (const call of calls) {
    await using mq = sharedClient(broker.url)
    await other.queue(mq.queue('q').name).add(1)
    expect(mq.broker).toBeUndefined()
    await call(mq)
  }
})

test('the same arguments give the same client, also in another copy of the package', async () => {
  const copy = createRequire(import.meta.url)('../../../../packages/client/dist/commonjs/index.cjs')
  const url = `gomq://127.0.0.1:${await freePort()}`
  const options = () => ({ username: 'ann', password: 'a', hooks: [{ publish() {} }] })
  await using mq = sharedClient(url, options())
  expect(copy.sharedClient(url, options())).toBe(mq)
  expect(sharedClient(url, { ...options(), password: 'b' })).not.toBe(mq)
  expect(sharedClient(url, { ...options(), hooks: [] })).not.toBe(mq)
})

test('options that differ in one late byte, or in a hidden property, give different clients', async () => {
  const url = `gomq://127.0.0.1:${await freePort()}`
  const bytes = (end: string) => Buffer.from(end.padStart(200))
  for (const optionsOf of [
    (end: string) => ({ will: { topic: 't', value: bytes(end) } }),
    (end: string) => ({ will: { topic: 't', value: new Map([['a', bytes(end)]]) } }),
    (end: string) => ({ will: { topic: 't', value: 1, headers: { a: bytes(end) } } }),
    (end: string) => Object.create({ username: end }),
  ]) {
    await using mq = sharedClient(url, optionsOf('a'))
    await using other = sharedClient(url, optionsOf('b'))
    const madeMs = Date.now()
    await expect.poll(Date.now).toBeGreaterThan(madeMs)
    expect([sharedClient(url, optionsOf('a')) === mq, other === mq]).toEqual([true, false])
  }
})

test('without a broker calls time out with a warning, and work when it has come', async () => {
  const { broker } = await queueWorld()
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const port = await freePort()
  await using mq = sharedClient(`gomq://127.0.0.1:${port}`)
  await expect(mq.queue('q').add(1, { timeoutMs: 50 })).rejects.toMatchObject({ code: 'TIMEOUT' })
  await expect.poll(() => warn.mock.calls.join()).toContain(`${port}`)
  const late = createServer((socket) => {
    const inner = connect(Number(new URL(broker.url).port), '127.0.0.1')
    for (const each of [socket, inner]) each.on('error', () => {})
    socket.pipe(inner).pipe(socket)
  })
  onTestFinished(() => void late.close())
  await once(late.listen(port, '127.0.0.1'), 'listening')
  await mq.queue('q').add(2)
  expect(await mq.queue('q').counts()).toMatchObject({ queued: 1 })
})

test('the first calls say that the password is wrong', async () => {
  const { url } = await embeddedBroker()
  await admin(url).users.add('root', { password: 'a-long-password', administer: ['#'] })
  const queue = sharedClient(url, { username: 'root', password: 'wrong' }).queue('q')
  const calls = [queue.add(1), queue.counts(), queue.work(() => {}).ready]
  expect(await Promise.all(calls.map((call) => call.catch(({ code }) => code)))).toEqual(Array(3).fill('AUTH_FAILED'))
})

test('there is no warning if a later address answers', async () => {
  const { url } = await embeddedBroker()
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const port = await freePort()
  await using mq = sharedClient([`gomq://127.0.0.1:${port}`, url])
  await mq.queue('q').add(1)
  // Workers of other files in this process may warn too.
  expect(warn.mock.calls.join()).not.toContain(`${port}`)
})

test.each(['a call', 'a health check'])('after a refused first sign-in, %s tries again', async (what) => {
  const { url } = await embeddedBroker()
  const password = 'a-long-password'
  await admin(url).users.add('root', { password, administer: ['#'] })
  await using mq = sharedClient(url, { username: 'shop', password })
  for (const value of [1, 2]) await expect(mq.queue('q').add(value)).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  await admin(url, { username: 'root', password }).users.add('shop', { password, publish: ['#'] })
  if (what === 'a health check') await expect.poll(() => mq.isConnected).toBe(true)
  await mq.queue('q').add(3)
  expect((await mq.queue('q').counts()).queued).toBe(1)
})

test('a health check connects, and does not keep the process alive', async () => {
  const { url } = await embeddedBroker()
  const program = `const mq = require(process.argv[1]).sharedClient(process.argv[2])
    const probe = setInterval(() => mq.isConnected && (console.log('ready'), clearInterval(probe)), 10)`
  const client = createRequire(import.meta.url).resolve('../../../../packages/client/dist/commonjs/index.cjs')
  expect((await promisify(execFile)(process.execPath, ['-e', program, client, url])).stdout).toBe('ready\n')
})
