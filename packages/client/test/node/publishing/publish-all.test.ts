import { type Epoch, GomqError, type Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { publishAll } from '../../../src/node/publishing/publish-all.js'
import type { PublishAck } from '../../../src/session/publishing/publish-batch.js'
import type { Waiter } from '../../../src/session/waiter.js'
import { loopbackClient } from '../../harness/loopback-broker.js'

function port(failAt = -1) {
  const taken: unknown[] = []
  const publish = (value: unknown, waiter: Waiter<PublishAck>) => {
    const at = taken.push(value) - 1
    queueMicrotask(() => {
      if (at === failAt) waiter.reject(new GomqError('DISK_FULL', ''))
      else waiter.resolve({ offset: at as Offset, epoch: 1 as Epoch, durability: 'synced' })
    })
  }
  return { taken, publish, bufferSpace: () => undefined, handleWait() {} }
}

test('publishAll publishes everything from an iterable or async iterable, and resolves with the count and the last offset', async () => {
  async function* source() {
    yield* [1, 2, 3]
  }
  for (const values of [[1, 2, 3], source()])
    expect(await publishAll(values, port(), undefined)).toEqual({ count: 3, lastOffset: 2 })
  expect(await publishAll([], port(), undefined)).toEqual({ count: 0, lastOffset: -1 })
})

test('publishAll stops at the first failure, also while it waits for the source or for buffer space', async () => {
  let isReturned = false
  const hanging = {
    [Symbol.asyncIterator]: () => {
      let n = 0
      return {
        next: () => (n++ < 1 ? Promise.resolve({ done: false, value: n }) : new Promise<never>(() => {})),
        return: () => {
          isReturned = true
          return new Promise<never>(() => {})
        },
      }
    },
  }
  await expect(publishAll(hanging, port(0), undefined)).rejects.toMatchObject({ code: 'DISK_FULL' })
  expect(isReturned).toBe(true)
  const full = { ...port(0), bufferSpace: () => new Promise<void>(() => {}) }
  await expect(publishAll([1, 2], full, undefined)).rejects.toMatchObject({ code: 'DISK_FULL' })
})

test('publishAll ends when its signal is aborted: before it starts, while it waits for the source, and while it waits for answers', async () => {
  const hang = { [Symbol.asyncIterator]: () => ({ next: () => new Promise<never>(() => {}) }) }
  const mute = { publish() {}, bufferSpace: () => undefined, handleWait() {} }
  for (const values of [hang, [1]]) {
    await expect(publishAll(values, mute, AbortSignal.timeout(5))).rejects.toMatchObject({ code: 'ABORTED' })
    await expect(publishAll(values, mute, AbortSignal.abort())).rejects.toMatchObject({ code: 'ABORTED' })
  }
})

test('publishAll throws the errors of its source', async () => {
  async function* broken() {
    yield 1
    throw new Error('source')
  }
  await expect(publishAll(broken(), port(), undefined)).rejects.toThrow('source')
})

test('publishAll reports each time that it has waited for the source or the buffer', async () => {
  const waits = async (
    values: Iterable<number> | AsyncIterable<number>,
    bufferSpace: () => Promise<void> | undefined,
  ) => {
    let count = 0
    await publishAll(values, { ...port(), bufferSpace, handleWait: () => void count++ }, undefined)
    return count
  }
  async function* source() {
    yield* [1, 2, 3]
  }
  expect(await waits([1, 2, 3], () => undefined)).toBe(0)
  expect(await waits([1, 2, 3], () => Promise.resolve())).toBe(3)
  expect(await waits(source(), () => undefined)).toBe(3)
})

test('an option of publish that is given for all messages is refused', async () => {
  const { server, mq } = await loopbackClient()
  const options = { delayMs: 60_000, signal: new AbortController().signal }
  await expect(mq.publishAll([{ topic: 't', value: 1 }], options)).rejects.toThrow(
    '"delayMs"; put it into each message',
  )
  expect(server.batches('t')).toEqual([])
})
