import { TestBroker } from '@gomq/broker/testing'
import { GomqClient, type GroupMessage } from '@gomq/client'
import { openTelemetry } from '@gomq/client/otel'
import { Catch, Controller, Inject, Injectable, Scope, UseFilters, UseGuards } from '@nestjs/common'
import { REQUEST } from '@nestjs/core'
import { Ctx, EventPattern, MessagePattern, Payload, RpcException } from '@nestjs/microservices'
import { trace } from '@opentelemetry/api'
import {
  BehaviorSubject,
  concat,
  EMPTY,
  firstValueFrom,
  lastValueFrom,
  map,
  of,
  range,
  throwError,
  timer,
  toArray,
} from 'rxjs'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { GomqClientProxy, GomqRecordBuilder, GomqServer, type GomqServerOptions } from '../../../src/microservices.js'
import { GomqWorkers } from '../../../src/workers/gomq-workers.js'
import { again, compileApp, deadLetter, logged } from '../../harness/start-app.js'

type Controllers = new () => object

function startService(...controllers: Controllers[]) {
  return startWith({}, ...controllers)
}

async function startWith(options: Partial<GomqServerOptions>, ...controllers: Controllers[]) {
  const app = await compileApp([], {}, controllers)
  const strategy = new GomqServer(app.get(GomqWorkers), { service: 'billing', ...options })
  const service = app.createNestMicroservice({ strategy })
  await service.listen()
  const mq = app.get(GomqClient)
  return { app, strategy, mq, proxy: new GomqClientProxy(mq) }
}

test('an event is done when its handler returns, and delivered again when it throws, also in a stream', async () => {
  const seen: unknown[] = []
  @Controller()
  class Billing {
    @EventPattern<string>('orders/+', again)
    bill(@Payload() order: unknown, @Ctx() message: GroupMessage) {
      seen.push([order, message.topic, message.attempt])
      if (message.attempt === 1) throw new Error('not yet')
      return message.attempt === 2 ? throwError(() => new Error('not yet')) : of('billed')
    }
  }
  const { mq, proxy } = await startService(Billing)
  await lastValueFrom(proxy.emit('orders/eu', { id: 7 }))
  await expect.poll(() => seen).toEqual([1, 2, 3].map((attempt) => [{ id: 7 }, 'orders/eu', attempt]))
  await expect.poll(() => mq.group('billing.orders.any').waiting()).toEqual([])
})

test('a request gets one reply, with the result or the error', async () => {
  let calls = 0
  @Controller()
  class Sums {
    @MessagePattern({ cmd: 'sum' })
    sum(@Payload() numbers: number[]) {
      return numbers.reduce((sum, each) => sum + each, 0)
    }
    @MessagePattern('fails')
    fail() {
      calls++
      throw new RpcException('no such customer')
    }
    @MessagePattern('nothing')
    nothing() {}
  }
  const { proxy } = await startService(Sums)
  await expect(lastValueFrom(proxy.send({ cmd: 'sum' }, [1, 2, 3]))).resolves.toBe(6)
  await expect(lastValueFrom(proxy.send('fails', {}))).rejects.toMatchObject({ message: 'no such customer' })
  await expect(lastValueFrom(proxy.send('nothing', {}))).resolves.toBeNull()
  expect(calls).toBe(1)
})

test('two handlers of one event need separate groups, so that a retry repeats only the one that failed', async () => {
  @Controller()
  class One {
    @EventPattern<string>('orders')
    one() {}
  }
  @Controller()
  class Two {
    @EventPattern<string>('orders')
    two() {}
  }
  await expect(startService(One, Two)).rejects.toThrow("@EventPattern('orders', { group: 'billing.orders-2' })")

  const seen: string[] = []
  @Controller()
  class Both {
    @EventPattern<string>('orders', again)
    bill() {
      seen.push('bill')
    }
    @EventPattern<string>('orders', { ...again, group: 'mailer' })
    mail(@Ctx() { attempt }: GroupMessage) {
      seen.push('mail')
      if (attempt === 1) throw new Error('not yet')
    }
  }
  const { mq } = await startService(Both)
  await mq.publish('orders', 7)
  await expect.poll(() => seen.toSorted()).toEqual(['bill', 'mail', 'mail'])
})

test('an event without a handler stays stored, and emit() reports a failure', async () => {
  const { mq, proxy } = await startService()
  await lastValueFrom(proxy.emit('unknown', 'kept'))
  const stored = await mq.subscribe('unknown', { from: 'earliest' })
  expect((await stored.next()).value!.value).toBe('kept')
  proxy.emit('orders/+', 'x')
  await expect.poll(() => logged.join()).toContain("'orders/+' was not published")
})

describe.each([
  ['a value', () => of(null)],
  ['an empty Observable', () => EMPTY],
  ['a promise', async () => undefined],
])('a filter that returns %s', (_, answer) => {
  test('does not finish an event, wherever it failed, and the dead letter has the error', async () => {
    @Catch()
    class Filter {
      catch = answer
    }
    @Controller()
    @UseFilters(Filter)
    class Billing {
      @EventPattern<string>('handler', again)
      handler() {
        throw new Error('broken handler')
      }
      @EventPattern<string>('stream', again)
      stream() {
        return throwError(() => new Error('broken stream'))
      }
      @EventPattern<string>('guard', again)
      @UseGuards({ canActivate: () => Promise.reject(new Error('broken guard')) })
      guard() {}
    }
    @Controller({ scope: Scope.REQUEST })
    @UseFilters(Filter)
    class Scoped {
      constructor(@Inject(REQUEST) _request?: unknown) {
        throw new Error('broken constructor')
      }
      @EventPattern<string>('constructor', again)
      handler() {}
    }
    const { mq } = await startService(Billing, Scoped)
    for (const topic of ['handler', 'stream', 'guard', 'constructor']) {
      await mq.publish(topic, 1)
      expect(JSON.stringify(await deadLetter(mq, `billing.${topic}`))).toContain(`broken ${topic}`)
    }
  })
})

describe('handlers start', () => {
  async function listenEarly(startWorkers: boolean) {
    const seen: boolean[] = []
    @Injectable()
    class Database {
      isOpen = false
      onApplicationBootstrap() {
        this.isOpen = true
      }
    }
    const app = await compileApp([Database], { startWorkers })
    const server = new GomqServer(app.get(GomqWorkers), { service: 'billing' })
    server.addHandler('orders', async () => void seen.push(app.get(Database).isOpen), true, again)
    const mq = app.get(GomqClient)
    await mq.publish('orders', 1)
    // As `startAllMicroservices` does in a hybrid application.
    await new Promise((resolve) => server.listen(resolve))
    const expectNoGroup = () =>
      expect(mq.group('billing.orders').waiting()).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
    await expectNoGroup()
    await app.init()
    return { app, seen, expectNoGroup }
  }

  test('when the application is initialised, even if the server listens before', async () => {
    const { seen } = await listenEarly(true)
    await expect.poll(() => seen).toEqual([true])
  })

  test('by hand with startWorkers: false', async () => {
    const { app, seen, expectNoGroup } = await listenEarly(false)
    await expectNoGroup()
    await app.get(GomqWorkers).start()
    await expect.poll(() => seen).toEqual([true])
  })
})

describe('an open stream', () => {
  async function startPrices(options: Partial<GomqServerOptions> = {}) {
    const price = new BehaviorSubject(7)
    @Controller()
    class Prices {
      @MessagePattern('price')
      get(how: string) {
        return how === 'watch' ? price : of(1, 2, 3)
      }
    }
    const service = await startWith(options, Prices)
    const seen: unknown[] = []
    const watch = () =>
      service.proxy.send('price', 'watch').subscribe({
        next: (value) => seen.push(value),
        error: (error) => seen.push(error.message),
      })
    return { ...service, price, seen, watch }
  }

  test('holds no place, and a caller that cannot read streams gets the last value of one that ends', async () => {
    const { mq, proxy, watch } = await startPrices({ concurrency: 1 })
    watch()
    mq.request('price', 'watch').catch(() => {})
    await expect(firstValueFrom(proxy.send('price', 'watch'))).resolves.toBe(7)
    await expect(mq.request('price', 'list')).resolves.toMatchObject({ value: 3 })
  })

  test('ends when its caller leaves', async () => {
    const { price, seen, watch } = await startPrices()
    const watching = watch()
    await expect.poll(() => seen).toEqual([7])
    price.next(8)
    await expect.poll(() => seen).toEqual([7, 8])
    watching.unsubscribe()
    await expect.poll(() => price.observed).toBe(false)
  })

  test('ends with an error after streamTimeoutMs', async () => {
    const { price, seen, watch } = await startPrices({ streamTimeoutMs: 50 })
    watch()
    await expect.poll(() => seen).toEqual([7, expect.stringContaining('streamTimeoutMs')])
    expect(price.observed).toBe(false)
  })

  test('ends with an error when the server closes', async () => {
    const { strategy, price, seen, watch } = await startPrices()
    watch()
    await expect.poll(() => seen).toEqual([7])
    await strategy.close()
    expect(price.observed).toBe(false)
    await expect.poll(() => seen).toEqual([7, 'the server has closed'])
  })

  test('fails at its caller if a value is lost, or the server falls silent', async () => {
    const { mq, proxy } = await startService()
    await mq.worker('parts', { group: 'parts' }, async (request) => {
      const { 'reply-to': topic, ...headers } = request.headers!
      for (const part of request.value as string[])
        await mq.publish(String(topic), part, { headers: { ...headers, 'nest-part': part } })
    }).ready
    await expect(lastValueFrom(proxy.send('parts', ['0', '2']))).rejects.toThrow('was lost')

    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
    using _ = { [Symbol.dispose]: () => void vi.useRealTimers() }
    const silent = proxy.send('parts', ['0']).forEach(() => void queueMicrotask(() => vi.advanceTimersByTime(30_000)))
    await expect(silent).rejects.toMatchObject({ code: 'TIMEOUT' })
  })
})

test("a record has the options of publish, and the record of an answer has the answer's headers", async () => {
  @Controller()
  class Keys {
    @MessagePattern('key')
    get(@Ctx() { key }: GroupMessage) {
      return new GomqRecordBuilder(key).setHeaders({ from: 'keys' }).build()
    }
  }
  const { mq, proxy } = await startService(Keys)
  const record = new GomqRecordBuilder(1).setOptions({ key: 'ann' }).build()
  await expect(lastValueFrom(proxy.send('key', record))).resolves.toBe('ann')
  await expect(mq.request('key', 1)).resolves.toMatchObject({ headers: { from: 'keys' } })
})

test('status follows a lost connection, and a proxy does not close a client that it was given', async () => {
  const { app, mq, proxy } = await startService()
  const states: string[] = []
  proxy.status.subscribe((state) => states.push(state))
  app.get(TestBroker).dropConnections()
  await expect.poll(() => states).toEqual(['connected', 'disconnected', 'reconnecting', 'connected'])
  await proxy.close()
  expect(states.at(-1)).toBe('closed')
  expect(mq.isConnected).toBe(true)
})

test('a proxy that closes its own client still sends the event that waited for the connection', async () => {
  const { app, mq } = await startService()
  const own = new GomqClientProxy({ url: app.get(TestBroker).url })
  const emitted = lastValueFrom(own.emit('last', 'words'))
  await Promise.all([own.close(), emitted])
  expect((await (await mq.subscribe('last', { from: 'earliest' })).next()).value!.value).toBe('words')
})

test('a value is sent as it was when it was emitted, and one that cannot be sent ends the stream', async () => {
  class Price {
    #cents = 0
    raise = () => this.#cents++
    toJSON = () => this.#cents
  }
  @Controller()
  class Counts {
    @MessagePattern('count')
    count() {
      const state = { list: [] as number[], bytes: new Uint8Array(1), at: new Date(0), price: new Price() }
      return range(1, 3).pipe(
        map((n) => {
          state.list.push(n)
          state.bytes[0] = n
          state.at.setTime(n)
          state.price.raise()
          return state
        }),
      )
    }
    @MessagePattern('unfit')
    unfit() {
      return of(1, Symbol('no value'))
    }
  }
  const { proxy } = await startService(Counts)
  const states = await lastValueFrom(proxy.send('count', 0).pipe(toArray()))
  expect(states.map(({ list, bytes, at, price }) => [list.length, bytes[0], +at, price])).toEqual(
    [1, 2, 3].map((n) => [n, n, n, n]),
  )
  await expect(lastValueFrom(proxy.send('unfit', 0))).rejects.toMatchObject({ message: 'Internal server error' })
})

test('a failed request has a failed span, runs once, and makes no dead letter', async () => {
  const ended: Record<string, unknown> = {}
  const startSpan = (name: string) => {
    const span = trace.wrapSpanContext({ traceId: '', spanId: '', traceFlags: 0 })
    const setAttribute = vi.spyOn(span, 'setAttribute')
    span.end = () => (ended[name] = Object.fromEntries(setAttribute.mock.calls)['error.type'] ?? 'none')
    return span
  }
  trace.setGlobalTracerProvider({ getTracer: () => ({ startSpan }) as never })
  onTestFinished(() => trace.disable())
  const late = timer(20).pipe(map(() => BigInt('no number')))
  const handlers = {
    throws: vi.fn(() => Promise.reject(new RangeError('no'))),
    rpc: vi.fn(() => Promise.reject(new RpcException('no'))),
    stream: vi.fn(() => concat(of(1), late)),
    fine: vi.fn(() => of(1, 2)),
  }
  @Controller()
  class Fails {
    @MessagePattern('run/+')
    run(@Payload() name: keyof typeof handlers) {
      return handlers[name]()
    }
  }
  const app = await compileApp([], { hooks: [openTelemetry()] }, [Fails])
  await app.createNestMicroservice({ strategy: new GomqServer(app.get(GomqWorkers), { service: 'a' }) }).listen()
  const proxy = new GomqClientProxy(app.get(GomqClient))
  const types = { throws: 'RangeError', rpc: 'RpcException', stream: 'SyntaxError', fine: 'none' }
  for (const [name, type] of Object.entries(types)) {
    await lastValueFrom(proxy.send(`run/${name}`, name)).catch(() => {})
    await expect.poll(() => ended['process run/+']).toBe(type)
  }
  for (const handler of Object.values(handlers)) expect(handler).toHaveBeenCalledOnce()
  expect(logged.join()).not.toContain('dead letter')
})

test('send refuses the options that only emit can honour', async () => {
  const { proxy } = await startService()
  const record = new GomqRecordBuilder(1).setOptions({ delayMs: 5, dedupeId: 'a', retain: false }).build()
  await expect(lastValueFrom(proxy.send('any', record))).rejects.toThrow(/cannot use delayMs, dedupeId: .*use emit/)
})

test('the error for two patterns with one group names both', async () => {
  @Controller()
  class Both {
    @EventPattern<string>('a.b')
    dot() {}
    @EventPattern<string>('a/b')
    slash() {}
  }
  await expect(startService(Both)).rejects.toThrow("@EventPattern('a.b') and @EventPattern('a/b')")
})
