import { startTestBroker, TestBroker } from '@gomq/broker/testing'
import { Global, Inject, Module, type OnApplicationShutdown } from '@nestjs/common'
import { ModulesContainer } from '@nestjs/core'
import { TEST_URL } from '../tokens.js'

/**
 * Starts a broker inside the test's process. Every `GomqModule` of the application connects to it, whatever its `url`.
 *
 *     const module = await Test.createTestingModule({ imports: [AppModule, GomqTestingModule] }).compile()
 *     module.get(TestBroker).moveClock(60_000)
 */
@Global()
@Module({
  providers: [
    { provide: TestBroker, useFactory: () => startTestBroker() },
    { provide: TEST_URL, inject: [TestBroker], useFactory: ({ url }: TestBroker) => url },
  ],
  exports: [TestBroker, TEST_URL],
})
export class GomqTestingModule implements OnApplicationShutdown {
  readonly #broker: TestBroker

  /** @internal */
  constructor(@Inject(TestBroker) broker: TestBroker, @Inject(ModulesContainer) modules: ModulesContainer) {
    this.#broker = broker
    // The broker must stop after the clients. See GomqWorkerHooksModule for how the distance sets this order.
    for (const module of modules.values()) if (module.metatype === GomqTestingModule) module.distance = Infinity
  }

  /** Called by NestJS. */
  onApplicationShutdown(): Promise<void> {
    return this.#broker.stop()
  }
}
