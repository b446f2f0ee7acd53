import { TestBroker } from '@gomq/broker/testing'
import { GomqClient, jobKind, type Queue, type QueueJob, type StandardSchema } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { Body, Injectable, Module, ParseIntPipe, type Type, UseFilters } from '@nestjs/common'
import { beforeAll, expect, test } from 'vitest'
import { GomqModule } from '../../../src/gomq-module.js'
import type { GomqQueueOptions } from '../../../src/module-options.js'
import { getGomqQueueToken, getGomqToken, InjectGomqQueue } from '../../../src/tokens.js'
import { GomqQueueWorker, OnGomqWorkerEvent } from '../../../src/workers/decorators.js'
import { loadHttpServer, logged, startApp } from '../../harness/start-app.js'

beforeAll(loadHttpServer)

function registering(name: string, options?: GomqQueueOptions): Type {
  @Module({ imports: [GomqModule.registerQueue(name, options)] })
  class Feature {}
  return Feature
}

test('a provider injects a queue, and a method of another module works on it with the settings of both', async () => {
  @Injectable()
  class Accounts {
    readonly emails: Queue<string, string>
    constructor(@InjectGomqQueue('emails') emails: Queue<string, string>) {
      this.emails = emails
    }
  }
  @Module({
    imports: [GomqModule.registerQueue('emails', { maxAttempts: 5, inWorkMax: 9 }), GomqModule.registerQueue('other')],
    providers: [Accounts],
  })
  class AccountsModule {}
  @Injectable()
  class Mailer {
    @GomqQueueWorker('emails', { concurrency: 2, inWorkMax: 3 })
    send(to: string, job: QueueJob) {
      return `${job.kind} for ${to}`
    }
  }
  const app = await startApp([Mailer], {}, [], [AccountsModule, registering('emails')])
  expect(await admin(app.get(GomqClient)).groups.get('$queues/emails')).toMatchObject({ maxAttempts: 5, inWorkMax: 3 })
  expect(await (await app.get(Accounts).emails.add('ann', { kind: 'welcome' })).result()).toBe('welcome for ann')
  expect(logged).toEqual([])
})

test('a failed child fails its parent without a call of the method, and the flow can be removed', async () => {
  const calls: string[] = []
  @Injectable()
  class Mover {
    @GomqQueueWorker('moves')
    step(name: string) {
      calls.push(name)
      throw new Error('the disk is full')
    }
  }
  const app = await startApp([Mover], {}, [], [registering('moves', { maxAttempts: 1 })])
  const moves = app.get<Queue>(getGomqQueueToken('moves'))
  const parent = await moves.add('delete', { after: [await moves.add('copy')], onChildFailure: 'fail' })
  await expect(parent.result()).rejects.toThrow('its child')
  await parent.remove({ children: true })
  expect([calls, (await moves.counts()).dead]).toEqual([['copy'], 0])
})

test('a method gets what the schema of its queue returns, also in batches and with a named client', async () => {
  const schema: StandardSchema = {
    '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value: Number(value) }) },
  }
  const calls: unknown[] = []
  @Injectable()
  class Store {
    @GomqQueueWorker('clicks', { client: 'shop', batch: { size: 2, waitMs: 600_000 } })
    insert(values: number[], jobs: QueueJob[]) {
      calls.push([values, jobs.map(({ kind }) => kind)])
    }
  }
  const app = await startApp([Store], { name: 'shop' }, [], [registering('clicks', { client: 'shop', schema })])
  const clicks = app.get<Queue>(getGomqQueueToken('clicks', 'shop'))
  await clicks.addAll(['1', '2'].map((value) => ({ value, kind: 'link' })))
  await expect.poll(() => calls.flat(2)).toEqual([1, 2, 'link', 'link'])
})

test('a pipe ends a job at once; listeners hear of it, and the log names the queue and the job', async () => {
  const heard: string[] = []
  @Injectable()
  class Counter {
    @GomqQueueWorker('numbers')
    count(@Body(ParseIntPipe) _value: number) {}
    @OnGomqWorkerEvent('dead')
    own() {
      heard.push('own')
    }
  }
  @Injectable()
  class Alerts {
    @OnGomqWorkerEvent('dead', { queue: 'numbers' })
    named() {
      heard.push('named')
    }
  }
  const mq = (await startApp([Counter, Alerts])).get<GomqClient>(getGomqToken())
  const { id } = await mq.queue('numbers').add('seven', { tenant: 'acme' })
  await expect.poll(() => heard).toEqual(['own', 'named'])
  expect(logged).toEqual([expect.stringContaining(`queue 'numbers' gave up the job ${id}: Validation`)])
})

test('each method gets the jobs of its kinds in their order, and none during a pause', async () => {
  const started = { a: [] as number[], b: [] as number[] }
  let countAtPause = 0
  @Injectable()
  class Sorter {
    @GomqQueueWorker('q', { kinds: { a: jobKind() }, concurrency: 4 })
    async a(value: number) {
      if (started.a.push(value) !== 100) return
      await queue.pause()
      countAtPause = started.a.length + started.b.length
    }
    @GomqQueueWorker('q', { kinds: { b: jobKind() } })
    b(value: number) {
      started.b.push(value)
    }
  }
  const queue = (await startApp([Sorter])).get(GomqClient).queue('q')
  const values = Array.from({ length: 300 }, (_, value) => value)
  await queue.addAll(values.flatMap((value) => [...'abc'].map((kind) => ({ value, kind }))))
  await expect.poll(() => countAtPause).not.toBe(0)
  await expect.poll(() => queue.counts()).toMatchObject({ done: countAtPause, queued: 900 - countAtPause })
  await queue.resume()
  await expect.poll(() => queue.counts()).toMatchObject({ done: 600, queued: 300 })
  expect([started, logged]).toEqual([{ a: values, b: values }, []])
})

test('the clock of the testing module makes a delayed job due', async () => {
  @Injectable()
  class Reminders {
    @GomqQueueWorker('reminders')
    remind(name: string) {
      return name
    }
  }
  const app = await startApp([Reminders])
  const job = await app.get(GomqClient).queue('reminders').add('ann', { delayMs: 86_400_000 })
  app.get(TestBroker).moveClock(86_400_000)
  expect(await job.result()).toBe('ann')
})

test('two methods for one queue end the start, and registrations that differ get a warning', async () => {
  @Injectable()
  class Mailer {
    @GomqQueueWorker('emails')
    welcome() {}
    @GomqQueueWorker('emails')
    digest() {}
  }
  await expect(startApp([Mailer])).rejects.toThrow("Mailer.welcome and Mailer.digest work on the queue 'emails'")
  @Injectable()
  class Faxer {
    @GomqQueueWorker('faxes')
    fax() {}
  }
  const modules = [1, 2].map((maxAttempts) => registering('faxes', { maxAttempts }))
  await startApp([Faxer], {}, [], modules)
  expect(logged).toEqual([expect.stringContaining("give the queue 'faxes' different settings")])
})

test('a wrong option or a queue that is not registered ends the start, and says what to write', async () => {
  @Injectable()
  class Mailer {
    @GomqQueueWorker('emails', { attempts: 3 } as never)
    send() {}
  }
  await expect(startApp([Mailer])).rejects.toThrow('write maxAttempts')
  @Injectable()
  class Accounts {
    @InjectGomqQueue('emails') emails!: Queue
  }
  await expect(startApp([Accounts])).rejects.toThrow("GomqModule.registerQueue('emails')")
})

test('a module passes all its queues on with exports: [GomqModule]', async () => {
  const names = ['emails', 'reports']
  @Module({ imports: names.map((name) => GomqModule.registerQueue(name)), exports: [GomqModule] })
  class Queues {}
  const inject = names.map((name) => getGomqQueueToken(name))
  const useFactory = (...queues: Queue[]) => queues.map(({ name }) => name)
  @Module({ imports: [Queues], providers: [{ provide: 'names', inject, useFactory }] })
  class Accounts {}
  expect((await startApp([], {}, [], [Accounts])).get('names')).toEqual(names)
})

test('a method saves its place, and its retry waits until the daily quota is raised', async () => {
  const daily = (count: number) => ({ rate: { count, perMs: 86_400_000, burst: count } })
  @Injectable()
  class Importer {
    @GomqQueueWorker('imports', daily(1))
    async run(page: number, job: QueueJob<number, string>) {
      if (job.attempt > 1) return [page, job.checkpoint]
      await job.write('three rows')
      await job.saveCheckpoint('row 3')
      await job.update({ value: page + 1 })
      throw new Error('the source is away')
    }
  }
  const app = await startApp([Importer], {}, [], [registering('imports', { retry: { delaysMs: [0] } })])
  const imports = app.get<Queue>(getGomqQueueToken('imports'))
  const job = await imports.add(7)
  await expect
    .poll(() => admin(app.get(GomqClient)).jobs.get(job.id))
    .toMatchObject({ attempt: 1, wait: { reason: 'rate' } })
  await imports.set(daily(2))
  expect(await job.result()).toEqual([8, 'row 3'])
  expect((await job.output().next()).value).toMatchObject({ value: 'three rows' })
})

test('a method suspends its job until an approval is completed', async () => {
  @Injectable()
  class Refunds {
    @GomqQueueWorker('refunds')
    async run(approval: string, job: QueueJob<string>) {
      for await (const { result } of job.results()) return result
      return job.suspend({ after: [approval] })
    }
  }
  const mq = (await startApp([Refunds])).get(GomqClient)
  const approval = await mq.queue('approvals').add(1)
  const job = await mq.queue('refunds').add(approval.id)
  await approval.complete('yes')
  expect(await job.result()).toBe('yes')
})

test('a method takes steps, and its filters hear nothing of a suspension', async () => {
  const [heard, runs]: [unknown[], string[]] = [[], []]
  @Injectable()
  class Refunds {
    @UseFilters({ catch: (error: unknown) => heard.push(error) })
    @GomqQueueWorker('refunds')
    async run(order: number, job: QueueJob<number>) {
      await job.step('load', () => runs.push('load'))
      await job.sleep('wait', 1)
      return job.call('check', { queue: 'checks', value: order })
    }

    @GomqQueueWorker('checks')
    check(order: number) {
      return order + 1
    }
  }
  const mq = (await startApp([Refunds])).get(GomqClient)
  expect([await (await mq.queue('refunds').add(1)).result(), runs, heard]).toEqual([2, ['load'], []])
})
