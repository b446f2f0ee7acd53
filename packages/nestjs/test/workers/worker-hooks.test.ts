import { GomqClient } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { type DynamicModule, Injectable, type InjectionToken } from '@nestjs/common'
import { Test } from '@nestjs/testing'
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { GomqModule } from '../../src/gomq-module.js'
import { GomqQueueWorker } from '../../src/workers/decorators.js'
import { GomqWorkers } from '../../src/workers/gomq-workers.js'
import { loadHttpServer, logger, sharedBroker } from '../harness/start-app.js'

beforeAll(loadHttpServer)

@Injectable()
class Handlers {
  @GomqQueueWorker('first')
  first() {
    return 'done'
  }
  @GomqQueueWorker('second', { client: 'second' })
  second() {}
}

async function plainApp() {
  const { url } = await sharedBroker()
  const imports = [GomqModule.forRoot({ url }), GomqModule.forRoot({ url, name: 'second' })]
  return Test.createTestingModule({ imports, providers: [Handlers] }).setLogger(logger)
}

test('no worker runs during the bootstrap or destroy hook of any module', async () => {
  const { url } = await sharedBroker()
  const countWorkers = async () => {
    let count = 0
    for await (const { members } of admin(url).groups.list()) count += members
    return count
  }
  const counts: Record<string, number[]> = {}
  const probe = (name: string, inject: InjectionToken[] = []) => {
    counts[name] = []
    const hook = async () => counts[name]!.push(await countWorkers())
    return { provide: name, inject, useFactory: () => ({ onApplicationBootstrap: hook, onModuleDestroy: hook }) }
  }
  const moduleOf = (name: string, inject?: InjectionToken[]): DynamicModule => ({
    module: class {},
    providers: [probe(name, inject)],
    exports: [name],
  })
  const app = await Test.createTestingModule({
    imports: [
      { ...moduleOf('global'), global: true },
      GomqModule.forRootAsync({ imports: [moduleOf('config')], inject: ['config'], useFactory: () => ({ url }) }),
      GomqModule.forRoot({ url, name: 'second' }),
      { ...moduleOf('injecting', [GomqWorkers, GomqClient]), global: true },
      { ...moduleOf('feature'), imports: [moduleOf('database')] },
    ],
    providers: [Handlers, probe('root')],
  })
    .setLogger(logger)
    .compile()
  await app.init()
  expect.soft(await countWorkers()).toBe(2)
  await app.close()
  for (const [name, seen] of Object.entries(counts)) expect.soft(seen, name).toEqual([0, 0])
})

test('a test can replace GomqWorkers with a stub', async () => {
  const stub = { onModuleDestroy: vi.fn() }
  const app = await (await plainApp()).overrideProvider(GomqWorkers).useValue(stub).compile()
  await app.init()
  await app.close()
  expect(stub.onModuleDestroy).toHaveBeenCalledOnce()
})

test('a test can start the workers by their own hook', async () => {
  const app = await (await plainApp()).compile()
  onTestFinished(() => app.close())
  await app.get(GomqWorkers).onApplicationBootstrap()
  const job = await app.get(GomqClient).queue('first').add(1)
  expect(await job.result()).toBe('done')
})
