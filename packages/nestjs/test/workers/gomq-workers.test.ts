import { TestBroker } from '@gomq/broker/testing'
import { GomqClient, type GroupMessage } from '@gomq/client'
import {
  type ArgumentsHost,
  BadRequestException,
  Body,
  type CanActivate,
  Catch,
  type ExceptionFilter,
  type ExecutionContext,
  Inject,
  Injectable,
  type NestInterceptor,
  type OnApplicationShutdown,
  type OnModuleDestroy,
  ParseIntPipe,
  type PipeTransform,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
  UsePipes,
} from '@nestjs/common'
import { APP_FILTER, APP_INTERCEPTOR, REQUEST } from '@nestjs/core'
import { Ctx, Payload } from '@nestjs/microservices'
import { catchError, EMPTY, firstValueFrom, of, Subject, takeUntil, throwIfEmpty } from 'rxjs'
import { describe, expect, test } from 'vitest'
import { GomqSchedule, GomqWorker, isGomqContext, OnGomqWorkerEvent } from '../../src/workers/decorators.js'
import { GomqWorkers } from '../../src/workers/gomq-workers.js'
import { again, compileApp, deadLetter, logged, startApp } from '../harness/start-app.js'

describe('a handler', () => {
  test('gets the value and the message, which is done when the handler returns and retried when it throws', async () => {
    const calls: unknown[] = []
    @Injectable()
    class Mailer {
      @GomqWorker('emails/#', { group: 'mailer', ...again })
      send(email: { to: string }, message: GroupMessage) {
        calls.push([email.to, message.topic, message.attempt])
        if (message.attempt === 1) throw new Error('not yet')
        return of('sent')
      }
    }
    const mq = (await startApp([Mailer])).get(GomqClient)
    await mq.publish('emails/news', { to: 'ann' })
    await mq.publish('emails/news', { to: 'bob' })
    await expect.poll(() => calls.length).toBe(4)
    expect(calls).toContainEqual(['ann', 'emails/news', 2])
    expect(calls).toContainEqual(['bob', 'emails/news', 2])
    expect(logged.join()).toContain('not yet')
    await expect.poll(() => mq.group('mailer').waiting()).toEqual([])
  })

  test('runs with guards, interceptors and pipes', async () => {
    const calls: unknown[] = []
    class Guard implements CanActivate {
      canActivate(context: ExecutionContext) {
        calls.push(['guard', isGomqContext(context), context.getHandler().name])
        return true
      }
    }
    class Interceptor implements NestInterceptor {
      intercept(context: ExecutionContext, next: Parameters<NestInterceptor['intercept']>[1]) {
        calls.push(['interceptor', context.getArgByIndex<GroupMessage>(1).topic])
        return next.handle()
      }
    }
    @Injectable()
    class Stock {
      @GomqWorker('stock', { group: 'stock' })
      @UseGuards(Guard)
      @UseInterceptors(Interceptor)
      take(@Body('count', ParseIntPipe) count: number, message: GroupMessage) {
        calls.push([count, message.offset])
      }
    }
    const { offset } = await (await startApp([Stock])).get(GomqClient).publish('stock', { count: '7' })
    await expect
      .poll(() => calls)
      .toEqual([
        ['guard', true, 'take'],
        ['interceptor', 'stock'],
        [7, offset],
      ])
  })

  test('runs without global interceptors, so an envelope for answers hides no failure', async () => {
    const envelope: NestInterceptor = { intercept: (_, next) => next.handle().pipe(catchError(() => of('failed'))) }
    @Injectable()
    class Mailer {
      @GomqWorker('emails', { group: 'mailer', maxAttempts: 1 })
      send() {
        throw new Error('the mail server is away')
      }
    }
    const mq = (await startApp([Mailer, { provide: APP_INTERCEPTOR, useValue: envelope }])).get(GomqClient)
    await mq.publish('emails', 'ann')
    expect(await deadLetter(mq, 'mailer')).toMatchObject({ value: 'ann' })
  })

  test.each([
    { ends: 'fails', first: ['start', 'aborted', 'end'] },
    { ends: 'completes', first: ['start', 'end'] },
  ])('has ended before its attempt does, if its own interceptor $ends earlier', async ({ ends, first }) => {
    const [steps, stop, stopped] = [[] as string[], new Subject<void>(), () => new Promise(setImmediate)]
    const interceptor: NestInterceptor = {
      intercept: (_, next) => next.handle().pipe(takeUntil(stop), ends === 'fails' ? throwIfEmpty() : (same) => same),
    }
    @Injectable()
    class Invoices {
      @GomqWorker('invoices', { group: 'invoices', ...again })
      @UseInterceptors(interceptor)
      async send(_value: unknown, { attempt, signal }: GroupMessage) {
        steps.push('start')
        if (attempt > 1) return
        stop.next()
        for (let turn = 0; turn < 50; turn++) await stopped()
        steps.push(...(signal.aborted ? ['aborted'] : []), 'end')
        throw new Error('not sent')
      }
    }
    await (await startApp([Invoices])).get(GomqClient).publish('invoices', 7)
    await expect.poll(() => steps).toEqual([...first, 'start'])
  })

  test('does not get a message that a pipe refuses, which becomes a dead letter at once with the reason', async () => {
    const types: unknown[] = []
    class Email {}
    class Validation implements PipeTransform {
      transform(_: unknown, { metatype, type }: { metatype?: unknown; type: string }) {
        if (type === 'body') types.push(metatype)
        throw new BadRequestException(['to must be an email', 'text is missing'])
      }
    }
    @Injectable()
    class Mailer {
      @GomqWorker('emails', { group: 'mailer', ...again })
      @UsePipes(Validation)
      send(_email: Email) {}
    }
    const mq = (await startApp([Mailer])).get(GomqClient)
    await mq.publish('emails', { to: 7 })
    expect(JSON.stringify(await deadLetter(mq, 'mailer'))).toContain('to must be an email; text is missing')
    expect(types).toEqual([Email])
  })

  test('with request scope is created again for each message', async () => {
    const seen: unknown[] = []
    @Injectable({ scope: Scope.REQUEST })
    class Scoped {
      readonly #id = {}
      readonly #message: GroupMessage
      constructor(@Inject(REQUEST) message: GroupMessage) {
        this.#message = message
      }
      @GomqWorker('scoped', { group: 'scoped' })
      handle(value: string, message: GroupMessage) {
        seen.push([value, this.#message === message, this.#id])
      }
    }
    const mq = (await startApp([Scoped])).get(GomqClient)
    await mq.publish('scoped', 'a')
    await mq.publish('scoped', 'b')
    await expect
      .poll(() => seen)
      .toMatchObject([
        ['a', true, {}],
        ['b', true, {}],
      ])
    expect((seen as unknown[][])[0]![2]).not.toBe((seen as unknown[][])[1]![2])
  })
})

describe('known faults of other integrations:', () => {
  test('a guard for HTTP requests does not make messages disappear', async () => {
    let isOpen = false
    class Guard implements CanActivate {
      canActivate = () => isOpen
    }
    const seen: unknown[] = []
    @Injectable()
    class Orders {
      @GomqWorker('orders', { group: 'orders', ...again, retry: { delaysMs: [3_600_000] } })
      @UseGuards(Guard)
      take(value: unknown) {
        seen.push(value)
      }
    }
    const app = await startApp([Orders])
    await app.get(GomqClient).publish('orders', 7)
    const group = app.get(GomqClient).group('orders')
    await expect
      .poll(() => group.waiting())
      .toMatchObject([{ attempts: 1, error: expect.stringContaining('Forbidden') }])
    isOpen = true
    app.get(TestBroker).moveClock(3_600_000)
    await expect.poll(() => seen).toEqual([7])
  })

  test.each([
    ['returns nothing', () => undefined],
    ['is async', async () => undefined],
    ['returns a value', () => of('told')],
    ['returns an empty Observable', () => EMPTY],
    ['writes an HTTP response', (host: ArgumentsHost) => host.switchToHttp().getResponse().status(500)],
  ])('a filter that only tells about an error and %s does not finish the message', async (_, answer) => {
    const reported: unknown[] = []
    @Catch()
    class Filter implements ExceptionFilter {
      catch(error: Error, host: ArgumentsHost) {
        reported.push(error.message)
        return answer(host)
      }
    }
    @Injectable()
    class Orders {
      @GomqWorker('orders', { group: 'orders', ...again, maxAttempts: 2 })
      take() {
        throw new Error('broken')
      }
    }
    const mq = (await startApp([Orders, { provide: APP_FILTER, useClass: Filter }])).get(GomqClient)
    await mq.publish('orders', 7)
    const letter = await deadLetter(mq, 'orders')
    expect(letter).toMatchObject({ value: 7 })
    expect(JSON.stringify(letter)).toContain('broken')
    expect(reported).toEqual(['broken', 'broken'])
  })

  test('an exception filter of the method can reject the message for good', async () => {
    @Catch()
    class Filter implements ExceptionFilter {
      catch(error: Error) {
        throw new BadRequestException(error.message)
      }
    }
    let calls = 0
    @Injectable()
    class Orders {
      @GomqWorker('orders', { group: 'orders', ...again })
      @UseFilters(Filter)
      take() {
        calls++
        throw new Error('no such customer')
      }
    }
    const mq = (await startApp([Orders])).get(GomqClient)
    await mq.publish('orders', 7)
    expect(JSON.stringify(await deadLetter(mq, 'orders'))).toContain('no such customer')
    expect(calls).toBe(1)
  })

  test('on shutdown the handlers end first, then the providers that they use, and then the client', async () => {
    const story: string[] = []
    @Injectable()
    class Database implements OnModuleDestroy, OnApplicationShutdown {
      readonly #mq: GomqClient
      constructor(mq: GomqClient) {
        this.#mq = mq
      }
      onModuleDestroy() {
        story.push('database closed')
      }
      async onApplicationShutdown() {
        await this.#mq.publish('ends', 'x')
        story.push('last words published')
      }
    }
    @Injectable()
    class Orders {
      @GomqWorker('orders', { group: 'orders' })
      async take() {
        story.push('begun')
        await new Promise((resolve) => setTimeout(resolve, 100))
        story.push('done')
      }
    }
    const app = await startApp([Database, Orders])
    await app.get(GomqClient).publish('orders', 7)
    await expect.poll(() => story).toEqual(['begun'])
    await app.close()
    expect(story).toEqual(['begun', 'done', 'database closed', 'last words published'])
  })

  test('two handlers of one group with different topics each get the messages of their topic', async () => {
    const seen: unknown[] = []
    @Injectable()
    class Billing {
      @GomqWorker('orders', { group: 'billing' })
      order(value: unknown) {
        seen.push(['order', value])
      }
      @GomqWorker('refunds', { group: 'billing' })
      refund(value: unknown) {
        seen.push(['refund', value])
      }
    }
    const mq = (await startApp([Billing])).get(GomqClient)
    for (const value of [1, 2, 3]) {
      await mq.publish('orders', value)
      await mq.publish('refunds', value)
    }
    await expect.poll(() => seen.length).toBe(6)
    expect(seen).toContainEqual(['order', 3])
    expect(seen).toContainEqual(['refund', 1])
  })
})

test('a schedule calls its method', async () => {
  const runs: string[] = []
  @Injectable()
  class Reports {
    @GomqSchedule('nightly', { cron: '0 2 * * *' })
    report(_: null, message: GroupMessage) {
      runs.push(String(message.headers?.['schedule-time']))
    }
  }
  const app = await startApp([Reports])
  const [schedule] = await app.get(GomqClient).schedules.list()
  expect(schedule).toMatchObject({ name: 'nightly', topic: 'schedules/nightly' })
  app.get(TestBroker).moveClock(86_400_000)
  await expect.poll(() => runs).toEqual([schedule!.nextRun!.toISOString()])
})

test.for([
  ['last', [3]],
  ['all', [1, 2, 3]],
] as const)('with missed %s, the runs of a downtime call the method for %j', async ([missed, expected]) => {
  const offsets: number[] = []
  const when = { cron: '0 2 * * *', missed }
  @Injectable()
  class Reports {
    @GomqSchedule('nightly', when)
    report(_: null, message: GroupMessage) {
      offsets.push(message.offset)
    }
  }
  const app = await startApp([Reports], { startWorkers: false })
  const mq = app.get(GomqClient)
  await mq.schedule('nightly', when, 'schedules/nightly', null)
  const published: unknown[] = []
  for (let run = 0; run < 3; run++) published.push((await mq.schedules.run('nightly')).lastOffset)
  await app.get(GomqWorkers).start()
  await expect.poll(() => offsets).toEqual(expected.map((run) => published[run - 1]))
})

test('workers can be started by hand, and start once', async () => {
  const seen: unknown[] = []
  @Injectable()
  class Orders {
    @GomqWorker('orders', { group: 'orders', from: 'earliest' })
    take(value: unknown) {
      seen.push(value)
    }
  }
  const app = await startApp([Orders], { startWorkers: false })
  await app.get(GomqClient).publish('orders', 7)
  await expect(app.get(GomqClient).group('orders').waiting()).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
  await app.get(GomqWorkers).start()
  await app.get(GomqWorkers).start()
  await expect.poll(() => seen).toEqual([7])
})

test('a worker that the broker refuses makes the start fail with the reason', async () => {
  @Injectable()
  class Orders {
    @GomqWorker('orders/#/x', { group: 'orders' })
    take() {}
  }
  await expect((await compileApp([Orders])).init()).rejects.toThrow('orders/#/x')
})

test("a worker with an unknown client makes the start fail with the client's name", async () => {
  @Injectable()
  class Orders {
    @GomqWorker('orders', { group: 'orders', client: 'shop' })
    take() {}
  }
  await expect((await compileApp([Orders])).init()).rejects.toThrow(/'shop'/)
})

test('an empty Observable is a success, and an EmptyError of the method is not', async () => {
  const outcomes: string[] = []
  @Injectable()
  class Orders {
    @GomqWorker('orders/+', { group: 'orders', maxAttempts: 1 })
    take(@Payload() _: unknown, @Ctx() { topic }: GroupMessage) {
      return topic === 'orders/empty' ? EMPTY : firstValueFrom(EMPTY)
    }
    @OnGomqWorkerEvent('completed')
    @OnGomqWorkerEvent('dead')
    notify({ message, error }: { message: GroupMessage; error?: Error }) {
      outcomes.push(`${message.topic} ${error?.name ?? 'done'}`)
    }
  }
  const mq = (await startApp([Orders])).get(GomqClient)
  await Promise.all([mq.publish('orders/empty', 1), mq.publish('orders/throws', 1)])
  await expect.poll(() => outcomes.toSorted()).toEqual(['orders/empty done', 'orders/throws EmptyError'])
})

test('an Observable that stays open is unsubscribed after timeoutMs', async () => {
  const open = new Subject()
  @Injectable()
  class Orders {
    @GomqWorker('orders', { group: 'orders', maxAttempts: 1, timeoutMs: 20 })
    take() {
      return open
    }
  }
  const mq = (await startApp([Orders])).get(GomqClient)
  await mq.publish('orders', 1)
  await deadLetter(mq, 'orders')
  expect(open.observed).toBe(false)
})

test('each failed attempt is logged, and told to the listeners of its class and of its group', async () => {
  const reported: string[] = []
  @Injectable()
  class Orders {
    @GomqWorker('orders', { group: 'orders', ...again })
    take() {
      throw new Error('broken')
    }
    @OnGomqWorkerEvent('failed')
    failed({ message }: { message: GroupMessage }) {
      reported.push(`failed ${message.attempt}`)
      throw new Error('a bug of the listener')
    }
  }
  @Injectable({ scope: Scope.REQUEST })
  class Alerts {
    @OnGomqWorkerEvent('dead', { group: 'orders' })
    dead({ error }: { error: Error }) {
      reported.push(`dead ${error.message}`)
    }
    @OnGomqWorkerEvent('dead', { group: 'others' })
    @OnGomqWorkerEvent('failed')
    other() {
      reported.push('other')
    }
  }
  await (await startApp([Orders, Alerts])).get(GomqClient).publish('orders', 1)
  await expect.poll(() => reported).toEqual(['failed 1', 'failed 2', 'dead broken'])
  expect(logged.filter((line) => /^group 'orders' failed in attempt \d .*broken/.test(line))).toHaveLength(2)
  expect(logged).toContain('Orders.failed: a bug of the listener')
  expect(logged.join()).toContain('Alerts.other is never called')
})
