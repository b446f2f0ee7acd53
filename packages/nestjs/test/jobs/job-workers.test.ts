import { once } from 'node:events'
import { GomqClient, type GroupMessage } from '@gomq/client'
import { Injectable } from '@nestjs/common'
import { expect, test } from 'vitest'
import { GomqWorker, OnGomqWorkerEvent } from '../../src/workers/decorators.js'
import { startApp } from '../harness/start-app.js'

test('a method gives a job its result and its progress, and hears of a cancellation', async () => {
  const cancelled: unknown[] = []
  @Injectable()
  class Reports {
    @GomqWorker('reports', { group: 'reports' })
    async render({ pages }: { pages: number }, message: GroupMessage) {
      if (pages === 1) return { url: 'one' }
      message.progress(40)
      return once(message.signal, 'abort')
    }
    @OnGomqWorkerEvent('cancelled')
    note({ message }: { message: GroupMessage }) {
      cancelled.push(message.value)
    }
  }
  const reports = (await startApp([Reports])).get(GomqClient).group('reports')
  expect(await (await reports.add('reports', { pages: 1 })).result()).toEqual({ url: 'one' })
  const long = await reports.add('reports', { pages: 9 })
  for await (const { progress } of long.watch()) if (progress === 40) await long.cancel()
  await expect.poll(() => cancelled).toEqual([{ pages: 9 }])
})

test('a method with the option batch gets the values and their messages', async () => {
  const calls: unknown[] = []
  @Injectable()
  class Store {
    @GomqWorker('clicks', { group: 'store', batch: { size: 2, waitMs: 600_000 } })
    insert(values: number[], messages: GroupMessage[]) {
      calls.push([values, messages.map(({ topic }) => topic)])
    }
  }
  const mq = (await startApp([Store])).get(GomqClient)
  await Promise.all([mq.publish('clicks', 1), mq.publish('clicks', 2)])
  await expect.poll(() => calls.flat(2)).toEqual([1, 2, 'clicks', 'clicks'])
})
