import { startTestBroker, type TestBroker } from '@gomq/broker/testing'
import { freePort } from '@gomq/test-support'
import {
  Catch,
  Controller,
  type INestMicroservice,
  Inject,
  ParseIntPipe,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
} from '@nestjs/common'
import {
  type ClientOptions,
  type ClientProxy,
  ClientProxyFactory,
  ClientsModule,
  CONTEXT,
  Ctx,
  type CustomClientOptions,
  EventPattern,
  MessagePattern,
  MqttRecordBuilder,
  Payload,
  type RequestContext,
  RpcException,
  type Server,
  ServerMqtt,
  Transport,
} from '@nestjs/microservices'
import { Test } from '@nestjs/testing'
import { concat, EMPTY, interval, lastValueFrom, map, NEVER, of, retry, take, throwError, timeout, toArray } from 'rxjs'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { GomqModule } from '../../../src/gomq-module.js'
import {
  GOMQ_TRANSPORT,
  GomqClientProxy,
  type GomqContext,
  GomqRecordBuilder,
  GomqServer,
} from '../../../src/microservices.js'
import { GomqWorkers } from '../../../src/workers/gomq-workers.js'
import { logger } from '../../harness/start-app.js'

/*
 * One application runs on Nest's MQTT transport, at GoMQ's MQTT port, and on GoMQ's transporter. Each use of `either`
 * is a difference, which docs/reference/nestjs.md lists.
 */

const seen: unknown[] = []

@Catch()
class Fallback {
  catch() {
    return of('fallback')
  }
}

@Controller()
class Handlers {
  @MessagePattern({ cmd: 'sum', version: 1 })
  async sum(numbers: number[]) {
    return numbers.reduce((sum, each) => sum + each, 0)
  }
  @MessagePattern(['echo', 'echo/again'])
  echo(value: unknown) {
    return value
  }
  @MessagePattern('count')
  count({ to, everyMs }: { to: number; everyMs?: number }) {
    return everyMs === undefined ? of(...Array(to).keys()) : interval(everyMs).pipe(take(to))
  }
  @MessagePattern('nothing')
  nothing(how: string) {
    return how === 'empty' ? EMPTY : undefined
  }
  @MessagePattern('open')
  open() {
    return concat(of('first'), NEVER)
  }
  @MessagePattern('fails')
  fails(how: string) {
    if (how === 'later')
      return concat(
        of(1),
        throwError(() => new RpcException('later')),
      )
    throw how === 'unknown' ? new Error('a secret') : new RpcException(how === 'object' ? { code: 7 } : how)
  }
  @MessagePattern('cycle')
  cycle() {
    const cycle: unknown[] = []
    return Object.assign(cycle, { 0: cycle })
  }
  @MessagePattern('filtered')
  @UseFilters(Fallback)
  filtered() {
    throw new Error('broken')
  }
  @MessagePattern('enhanced')
  @UseGuards({ canActivate: (context) => context.getType() === 'rpc' && context.switchToRpc().getData().count !== '0' })
  @UseInterceptors({ intercept: (_, next) => next.handle().pipe(map((count) => ({ count }))) })
  enhanced(@Payload('count', ParseIntPipe) count: number) {
    return count
  }
  @MessagePattern('context/+')
  context(@Ctx() context: GomqContext) {
    return { topic: context.getTopic(), first: context.getArgByIndex(0), metadata: context.getMetadata() }
  }
  @MessagePattern('noted')
  note(value: unknown) {
    seen.push(value)
  }
  @EventPattern<string>('events/+/one')
  one(value: unknown) {
    return seen.push(value)
  }
  @EventPattern<string>('$share/billing/shared/#')
  shared(value: unknown) {
    seen.push(value)
  }
  @EventPattern<string>('overlap/+')
  any() {
    seen.push('any')
  }
  @EventPattern<string>('overlap/one')
  exact() {
    seen.push('exact')
  }
  @EventPattern<string>('retried', { retry: { delaysMs: [0] } })
  retried() {
    if (seen.push('attempt') === 1) throw new Error('not yet')
  }
  @MessagePattern('only/tcp', Transport.TCP)
  tcp() {}
  @MessagePattern('only/mqtt', Transport.MQTT)
  mqtt() {}
  @MessagePattern('only/gomq', GOMQ_TRANSPORT)
  gomq() {}
}

@Controller({ scope: Scope.REQUEST })
class Scoped {
  @Inject(CONTEXT) request!: RequestContext
  @MessagePattern('scoped')
  get() {
    return [this.request.pattern, this.request.data]
  }
}

describe.each(['MQTT', 'GoMQ'])('over %s', (transport) => {
  const either = <T>(mqtt: T, gomq: T): T => (transport === 'MQTT' ? mqtt : gomq)
  const story: string[] = []
  let broker: TestBroker
  let service: INestMicroservice
  let server: Server
  let clientOptions: ClientOptions | CustomClientOptions
  let client: ClientProxy
  const all = (pattern: unknown, data: unknown, from = client) =>
    lastValueFrom(from.send(pattern, data).pipe(toArray()))
  const emit = (pattern: string, data: unknown) => lastValueFrom(client.emit(pattern, data))
  const newClient = () => ClientProxyFactory.create(clientOptions as CustomClientOptions)

  beforeAll(async () => {
    const address = `127.0.0.1:${await freePort()}`
    broker = await startTestBroker({ options: { mqtt: address } })
    const mqtt = { url: `mqtt://${address}`, protocolVersion: 5 } as const
    clientOptions = either<typeof clientOptions>(
      { transport: Transport.MQTT, options: mqtt },
      { customClass: GomqClientProxy, options: { url: broker.url } },
    )
    const app = await Test.createTestingModule({
      imports: [
        GomqModule.forRoot({ url: broker.url }),
        ClientsModule.register([{ name: 'CLIENT', ...clientOptions }]),
      ],
      controllers: [Handlers, Scoped],
    })
      .setLogger(logger)
      .compile()
    server = either<Server>(new ServerMqtt(mqtt) as Server, new GomqServer(app.get(GomqWorkers), { service: 'shop' }))
    server.status.subscribe((status) => story.push(status))
    server.on(either('connect', 'connected'), () => story.push('listener'))
    service = app.createNestMicroservice({ strategy: server })
    await service.listen()
    client = app.get('CLIENT')
    // Nest's MQTT server does not wait for its subscriptions. This one is the last.
    await lastValueFrom(client.send('scoped', 1).pipe(timeout(1_000), retry(30)))
  })
  beforeEach(() => void seen.splice(0))
  afterAll(async () => {
    await service.close()
    await broker.stop()
  })

  describe('a request', () => {
    test('gets the result, by a pattern that is an object or one of several', async () => {
      await expect(all({ version: 1, cmd: 'sum' }, [1, 2, 3])).resolves.toEqual([6])
      await expect(all('echo/again', { a: [1] })).resolves.toEqual([{ a: [1] }])
    })

    test.each([0, false, '', 'text'])('keeps the value %j', async (value) => {
      await expect(all('echo', value)).resolves.toEqual([value])
    })

    test('keeps a Date only with GoMQ', async () => {
      const date = new Date(0)
      await expect(all('echo', date)).resolves.toEqual([either<unknown>(date.toISOString(), date)])
    })

    test.each(['undefined', 'empty'])('whose result is %s completes', async (how) => {
      await expect(all('nothing', how)).resolves.toEqual(either([], [null]))
    })

    test('gets each value of a stream in order, beside other streams', async () => {
      const requests = Array.from({ length: 20 }, (_, index) => ({ to: index + 1, ...(index % 2 && { everyMs: 1 }) }))
      const answers = await Promise.all(requests.map((request) => all('count', request)))
      expect(answers).toEqual(requests.map(({ to }) => [...Array(to).keys()]))
    })

    test('gets the first value of a stream that stays open, however many have asked before', async () => {
      const firsts = Array.from({ length: 120 }, () => lastValueFrom(client.send('open', 1).pipe(take(1))))
      expect(new Set(await Promise.all(firsts))).toEqual(new Set(['first']))
    })

    test('gets the values before an error', async () => {
      const failing = client.send('fails', 'later').forEach((value) => void seen.push(value))
      await expect(failing).rejects.toEqual({ status: 'error', message: 'later' })
      expect(seen).toEqual([1])
    })

    test.each([
      ['fails', 'told', { status: 'error', message: 'told' }],
      ['fails', 'object', { code: 7 }],
      ['fails', 'unknown', { status: 'error', message: 'Internal server error' }],
      ['cycle', 'not sendable', { status: 'error', message: 'Internal server error' }],
      ['enhanced', { count: '0' }, { status: 'error', message: 'Forbidden resource' }],
    ])('to %s with %j gets its error', async (pattern, data, error) => {
      await expect(all(pattern, data)).rejects.toEqual(error)
    })

    test('passes guards, pipes, interceptors and filters', async () => {
      await expect(all('enhanced', { count: '7' })).resolves.toEqual([{ count: 7 }])
      await expect(all('filtered', 1)).resolves.toEqual(['fallback'])
    })

    test('can be injected by a controller with request scope', async () => {
      await expect(all('scoped', 7)).resolves.toEqual([['scoped', 7]])
    })

    test('has its topic, the headers of its record and the metadata of the dispatch hook', async () => {
      const own = newClient()
      own.setOnDispatchHook((packet) => (packet.metadata = { trace: 'hook', tenant: 'hook' }))
      const headers = { tenant: 'acme' }
      const record = either<unknown>(
        new MqttRecordBuilder(1).setProperties({ userProperties: headers }).build(),
        new GomqRecordBuilder(1).setHeaders(headers).build(),
      )
      await expect(all('context/eu', record, own)).resolves.toEqual([
        { topic: 'context/eu', first: 'context/eu', metadata: { trace: 'hook', tenant: 'acme' } },
      ])
      await own.close()
    })

    test('to the handler of an event runs it, and is answered only with MQTT', async () => {
      const answers: unknown[] = []
      const asking = client.send('events/a/one', 'asked').subscribe((answer) => answers.push(answer))
      await expect.poll(() => seen).toEqual(['asked'])
      await all('echo', 1)
      expect(answers).toEqual(either([1], []))
      asking.unsubscribe()
    })
  })

  describe('an event', () => {
    test.each(['events/a/one', 'shared/a/b', 'noted'])('to %s reaches its handler', async (topic) => {
      await emit(topic, { topic })
      await expect.poll(() => seen).toEqual([{ topic }])
    })

    test('that matches two patterns reaches both handlers only with GoMQ', async () => {
      await emit('overlap/one', 1)
      await expect.poll(() => new Set(seen)).toEqual(new Set(either(['exact'], ['any', 'exact'])))
    })

    test('that fails is retried only with GoMQ', async () => {
      await emit('retried', 1)
      await all('echo', 1)
      await expect.poll(() => seen).toEqual(either(['attempt'], ['attempt', 'attempt']))
    })
  })

  describe('the server', () => {
    test('leaves out the handlers of other transports', () => {
      const own = [...server.getHandlers().keys()].filter((key) => key.includes('only'))
      expect(own).toEqual([either('only/mqtt', 'shop.only.gomq')])
    })

    test('has reported its status and its listeners of the connection', () => {
      expect(story.toSorted()).toEqual(['connected', 'listener'])
    })

    test('runs events and requests between the processing hooks', async () => {
      const isWatched = (context: unknown) => (context as GomqContext).getTopic() === 'noted'
      server.setOnProcessingStartHook((id, context, done) => {
        if (isWatched(context)) seen.push(id)
        void done()
      })
      server.setOnProcessingEndHook((_, context) => isWatched(context) && seen.push('end'))
      const id = either<unknown>(Transport.MQTT, GOMQ_TRANSPORT)
      await all('noted', 'request')
      await emit('noted', 'event')
      await expect.poll(() => seen).toEqual([id, 'request', 'end', id, 'event', 'end'])
    })
  })

  describe('a client', () => {
    test('connects at its first use, and tells its status and its listeners', async () => {
      const own = newClient()
      own.status.subscribe((status) => seen.push(status))
      ;(own as GomqClientProxy).on(either('connect', 'connected'), () => seen.push('listener'))
      expect(() => own.unwrap()).toThrow(/connect/)
      await all('echo', 1, own)
      expect(seen.toSorted()).toEqual(['connected', 'listener'])
      await own.close()
    })

    test('fails its pending requests when it closes, and can be used again', async () => {
      const own = newClient()
      const unanswered = all('nobody', 1, own)
      const streaming = own.send('open', 1).forEach((value) => void seen.push(value))
      await expect.poll(() => seen).toEqual(['first'])
      const failures = [unanswered, streaming].map((each) => expect(each).rejects.toThrow('Connection closed'))
      await Promise.all([own.close(), ...failures])
      await expect(all('echo', 2, own)).resolves.toEqual([2])
      await own.close()
    })
  })
})
