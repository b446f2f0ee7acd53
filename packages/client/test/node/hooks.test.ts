import { AsyncLocalStorage } from 'node:async_hooks'
import { DeliveredRecords } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { connect } from '../../src/node/connect.js'
import type { ClientHook, PublishOutcome } from '../../src/node/hooks.js'
import { loopbackClient } from '../harness/loopback-broker.js'

/**
 * Starts a client with hooks.
 * @returns the client, its broker, and a function that reads the headers of published messages
 */
async function start(...hooks: ClientHook[]) {
  const { server, mq } = await loopbackClient({ hooks })
  const headers = (topic: string) =>
    server.batches(topic).flatMap((batch) => {
      const records = DeliveredRecords.ofBatch(batch, crc32)
      return Array.from({ length: records.count }, (_, i) => ({ ...records.record(i).headers }))
    })
  return { mq, headers }
}

test('hooks add headers to every message of a call, but do not replace headers of the program', async () => {
  const { mq, headers } = await start({ publish: (call) => void Object.assign(call.headers, { a: 'hook', b: 'hook' }) })
  await mq.publish('one', 'x', { headers: { a: 'mine' } })
  await mq.publish('one', { packed: true })
  await mq.publishAll('many', ['x', 'y'])
  await mq.publishAll([{ topic: 'own', value: 'x', headers: { b: 'mine' } }])
  expect(headers('one')).toEqual([
    { a: 'mine', b: 'hook' },
    { a: 'hook', b: 'hook', 'content-type': 'application/msgpack' },
  ])
  expect(headers('many')).toEqual([
    { a: 'hook', b: 'hook' },
    { a: 'hook', b: 'hook' },
  ])
  expect(headers('own')).toEqual([{ a: 'hook', b: 'mine' }])
})

test('each call of publish has one outcome, which hooks get in reverse order', async () => {
  const heard: unknown[] = []
  const hook = (name: string): ClientHook => ({
    publish: ({ topic }) => {
      heard.push(`${name} ${topic}`)
      return ({ error, count }: PublishOutcome) => heard.push([name, count, (error as { code?: string })?.code])
    },
  })
  const { mq } = await start(hook('first'), hook('second'))
  await mq.publish('t', 'x')
  expect(heard.splice(0)).toEqual(['first t', 'second t', ['second', 1, undefined], ['first', 1, undefined]])
  await mq.publishAll([
    { topic: 't', value: 'x' },
    { topic: 'u', value: 'y' },
  ])
  expect(heard.splice(0, 4).at(-1)).toEqual(['first', 2, undefined])
  await expect(mq.publish('bad/#', 'x')).rejects.toMatchObject({ code: 'INVALID_TOPIC' })
  expect(heard.splice(0).at(-1)).toEqual(['first', 0, 'INVALID_TOPIC'])
  expect(() => mq.transaction().publish('bad/#', 'x')).toThrow('bad/#')
  expect(heard.splice(0).at(-1)).toEqual(['first', 0, 'INVALID_TOPIC'])
})

test('a hook that throws makes the publish fail, and the hooks before it get the error', async () => {
  const outcomes: PublishOutcome[] = []
  const refuse = () => {
    throw new Error('no tenant')
  }
  const { mq, headers } = await start({ publish: () => (outcome) => void outcomes.push(outcome) }, { publish: refuse })
  await expect(mq.publish('t', 'x')).rejects.toThrow('no tenant')
  await expect(mq.publishAll('t', ['x'])).rejects.toThrow('no tenant')
  expect(outcomes).toMatchObject([{ error: { message: 'no tenant' } }, { error: { message: 'no tenant' } }])
  expect(headers('t')).toEqual([])
})

test('in a loop, the handling of a message or a batch lasts until the loop asks for the next one or is left', async () => {
  const heard: string[] = []
  const program = new AsyncLocalStorage<string>()
  const { mq } = await start({
    async handle({ messages, filters, isWorker }, handle) {
      const texts = messages.map(({ text }) => text).join()
      heard.push(`${program.getStore()}: ${filters} ${texts} ${isWorker}`)
      const result = await handle()
      heard.push(`end of ${texts}`)
      return result
    },
  })
  await program.run('program', async () => {
    const subscription = await mq.subscribe('t')
    await mq.publishAll('t', ['a', 'b'])
    for await (const { text } of subscription) {
      heard.push(`work on ${text}`)
      if (text === 'b') break
    }
    await mq.publishAll('t', ['c', 'd'])
    for await (const _ of subscription.batches()) break
  })
  expect(heard).toEqual([
    ...['program: t a false', 'work on a', 'end of a', 'program: t b false', 'work on b', 'end of b'],
    ...['program: t c,d false', 'end of c,d'],
  ])
})

test('the option `hooks` is refused if it contains anything else', async () => {
  const hooks = [{ publish: 'x' }] as never
  await expect(connect('127.0.0.1:1', { hooks })).rejects.toThrow(
    'hooks is an array; expected an array of objects with the functions publish, request or handle',
  )
})
