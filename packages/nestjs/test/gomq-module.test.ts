import { GomqClient, GomqError } from '@gomq/client'
import { Inject, Injectable, Module } from '@nestjs/common'
import { Test } from '@nestjs/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { GomqHealthIndicator } from '../src/gomq-health.js'
import { GomqModule } from '../src/gomq-module.js'
import type { GomqOptionsFactory } from '../src/module-options.js'
import { InjectGomq } from '../src/tokens.js'
import { GomqWorker } from '../src/workers/decorators.js'
import { logged, logger, sharedBroker, startApp } from './harness/start-app.js'

test('an application can have several named clients, and their options can be computed later', async () => {
  const broker = await sharedBroker()
  class Options implements GomqOptionsFactory {
    createGomqOptions = () => ({ url: broker.url, clientId: 'second' })
  }
  @Module({ providers: [{ provide: 'URL', useValue: broker.url }], exports: ['URL'] })
  class ConfigModule {}
  const seen: unknown[] = []
  @Injectable()
  class Service {
    readonly clients: readonly GomqClient[]
    constructor(@Inject(GomqClient) first: GomqClient, @InjectGomq('second') second: GomqClient) {
      this.clients = [first, second]
    }
    @GomqWorker('orders', { group: 'orders', client: 'second' })
    take(value: unknown) {
      seen.push(value)
    }
  }
  const app = await Test.createTestingModule({
    imports: [
      GomqModule.forRootAsync({
        imports: [ConfigModule],
        inject: ['URL'],
        useFactory: (url: string) => ({ url, clientId: 'first' }),
      }),
      GomqModule.forRootAsync({ name: 'second', useClass: Options }),
    ],
    providers: [Service],
  })
    .setLogger(logger)
    .compile()
  await app.init()
  onTestFinished(() => app.close())
  const { clients } = app.get(Service)
  expect(clients.map(({ clientId }) => clientId)).toEqual(['first', 'second'])
  await clients[0]!.publish('orders', 7)
  await expect.poll(() => seen).toEqual([7])

  const health = app.get(GomqHealthIndicator)
  expect(health.isHealthy('gomq')).toEqual({ gomq: { status: 'up' } })
  await broker.stop()
  await expect.poll(() => health.isHealthy('broker', 'second')).toMatchObject({ broker: { status: 'down' } })
  await broker.start()
  await expect.poll(() => health.isHealthy('broker', 'second')).toEqual({ broker: { status: 'up' } })
})

test('without a broker the application fails to start with an error that says what is missing', async () => {
  const gomq = GomqModule.forRoot({ url: 'gomq://127.0.0.1:1' })
  const compiling = Test.createTestingModule({ imports: [gomq] })
    .setLogger(logger)
    .compile()
  await expect(compiling).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining('127.0.0.1:1'),
  })
})

test('an answer that the broker refuses is logged', async () => {
  const on = vi.spyOn(GomqClient.prototype, 'on')
  onTestFinished(() => on.mockRestore())
  await startApp([])
  const refusal = new GomqError('NOT_AUTHORIZED', 'the user may not publish to "reply/1"')
  for (const [event, listener] of on.mock.calls) if (event === 'refused') Reflect.apply(listener, undefined, [refusal])
  expect(logged.join()).toMatch(/refused an answer.*may not publish to "reply\/1"/)
})
