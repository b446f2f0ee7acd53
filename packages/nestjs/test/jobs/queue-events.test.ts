import type { Queue, QueueJob } from '@gomq/client'
import { Injectable } from '@nestjs/common'
import { expect, test } from 'vitest'
import { GomqModule } from '../../src/gomq-module.js'
import { getGomqQueueToken } from '../../src/tokens.js'
import { GomqQueueWorker, GomqWorker, OnGomqWorkerEvent } from '../../src/workers/decorators.js'
import { logged, startApp } from '../harness/start-app.js'

test('the events of a queue reach its injected object and a method, and its worker emits active', async () => {
  const heard: string[] = []
  @Injectable()
  class Mailer {
    @GomqQueueWorker('emails')
    send() {}
    @OnGomqWorkerEvent('active', { queue: 'emails' })
    begin({ message }: { message: QueueJob }) {
      heard.push(`active ${message.id}`)
    }
    @GomqWorker('$events/emails', { group: 'audit' })
    audit({ type, id }: { type: string; id: string }) {
      heard.push(`${type} ${id}`)
    }
  }
  const app = await startApp([Mailer], {}, [], [GomqModule.registerQueue('emails', { events: true }) as never])
  const emails = app.get<Queue>(getGomqQueueToken('emails'))
  const events = await emails.events()
  const { id } = await emails.add('ann')
  expect((await events[Symbol.asyncIterator]().next()).value).toMatchObject({ type: 'completed', id })
  await expect.poll(() => heard).toEqual([`active ${id}`, `completed ${id}`])
  expect(logged).toEqual([])
})
