import { connect, type GomqClient } from '@gomq/client'
import {
  ConfigurableModuleBuilder,
  type ConfigurableModuleCls,
  type DynamicModule,
  Inject,
  Logger,
  Module,
  type OnApplicationShutdown,
  Optional,
} from '@nestjs/common'
import type { GomqModuleExtras, GomqModuleOptions, GomqQueueOptions } from './module-options.js'
import { GomqSharedModule } from './shared-module.js'
import { getGomqQueueToken, getGomqToken, optionsToken, queueOptionsToken, TEST_URL } from './tokens.js'
import { CloseTime, closeTimeoutOf } from './workers/close-time.js'
import { GomqWorkers } from './workers/gomq-workers.js'
import { GomqWorkerHooksModule } from './workers/worker-hooks.js'

/** Injection tokens within one module. */
const OPTIONS = 'options of this GomqModule'
const CLIENT = 'client of this GomqModule'

const Configurable: ConfigurableModuleCls<GomqModuleOptions, 'forRoot', 'createGomqOptions', GomqModuleExtras> =
  new ConfigurableModuleBuilder<GomqModuleOptions>({ optionsInjectionToken: OPTIONS })
    .setClassMethodName('forRoot')
    .setFactoryMethodName('createGomqOptions')
    .setExtras<GomqModuleExtras>({ name: undefined! }, define)
    .build().ConfigurableModuleClass

function define(definition: DynamicModule, { name }: GomqModuleExtras): DynamicModule {
  const client = getGomqToken(name)
  const options = optionsToken(name)
  return {
    ...definition,
    global: true,
    imports: [...(definition.imports ?? []), GomqSharedModule, GomqWorkerHooksModule],
    providers: [
      ...(definition.providers ?? []),
      { provide: CLIENT, inject: [OPTIONS, { token: TEST_URL, optional: true }], useFactory: open },
      { provide: client, useExisting: CLIENT },
      { provide: options, useExisting: OPTIONS },
    ],
    exports: [client, options, GomqSharedModule],
  }
}

async function open(options: GomqModuleOptions, testUrl?: string): Promise<GomqClient> {
  // A refusal at shutdown would keep the application from waiting for its jobs.
  closeTimeoutOf(options)
  const { url, startWorkers: _, closeTimeoutMs: __, ...rest } = options
  const client = await connect(testUrl ?? url, rest)
  client.on('passedOver', ({ offset }) =>
    new Logger(GomqModule.name).warn(
      `a new group does not get the messages that its topics had before, from offset ${offset} on; choose from: 'earliest' or from: 'new' in @GomqWorker`,
    ),
  )
  client.on('refused', (error) =>
    new Logger(GomqModule.name).error(
      `the broker has refused an answer to a request, or another message with QoS 0: ${error.message}. A service that answers needs the right to publish to reply/#`,
    ),
  )
  return client
}

/**
 * Connects the application to a broker. Every module may inject the client. The module also runs the methods with
 * `@GomqQueueWorker`, `@GomqWorker` and `@GomqSchedule`. The application does not start if no broker answers; set
 * `waitForBrokerMs` to wait for a broker.
 *
 *     @Module({ imports: [GomqModule.forRoot({ url: 'gomq://127.0.0.1:9000', clientId: 'shop' })] })
 */
@Module({})
export class GomqModule extends Configurable implements OnApplicationShutdown {
  /** Undefined in the module of a queue. */
  readonly #client: GomqClient | undefined
  readonly #options: GomqModuleOptions
  readonly #workers: GomqWorkers | undefined

  /** @internal */
  constructor(
    @Optional() @Inject(CLIENT) client: GomqClient | undefined,
    @Optional() @Inject(OPTIONS) options: GomqModuleOptions,
    @Optional() @Inject(GomqWorkers) workers?: GomqWorkers,
  ) {
    super()
    this.#workers = workers
    this.#client = client
    this.#options = options
  }

  /**
   * Lets the importing module inject a queue with `@InjectGomqQueue(name)`. The options also apply to the methods with
   * `@GomqQueueWorker(name)`, in any module. With `exports: [GomqModule]` the module passes its queues on.
   *
   *     @Module({ imports: [GomqModule.registerQueue('emails', { maxAttempts: 5 })] })
   */
  static registerQueue(name: string, { client, ...options }: GomqQueueOptions = {}): DynamicModule {
    const provide = getGomqQueueToken(name, client)
    return {
      module: GomqModule,
      providers: [
        { provide, inject: [getGomqToken(client)], useFactory: (mq: GomqClient) => mq.queue(name, options) },
        { provide: queueOptionsToken(name, client), useValue: options },
      ],
      exports: [provide],
    }
  }

  /** Closes the client. This is Nest's last shutdown hook, so providers can still publish in the earlier ones. */
  async onApplicationShutdown(): Promise<void> {
    const client = this.#client
    if (client === undefined) return
    return (this.#workers?.closeTime ?? new CloseTime()).spend((leftMs) =>
      client.close({ timeoutMs: leftMs(this.#options) }),
    )
  }
}
