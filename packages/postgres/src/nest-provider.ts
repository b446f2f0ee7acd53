import type { GomqClient } from '@gomq/client'
import type { Database, Foreign } from './database/libraries.js'
import { Outbox, type OutboxOptions } from './outbox.js'
import type { Relay, RelayOptions } from './relay/relay.js'

/** Options of {@link provideOutbox}. */
export interface OutboxProviderOptions extends OutboxOptions {
  /** Injection token of the pool, such as `DataSource` of TypeORM. */
  readonly pool: unknown
  /** Injection token of the client: `getGomqToken()`. */
  readonly client: unknown
  /** Whether the tables are created at the start; true by default. */
  readonly migrate?: boolean | undefined
  /** Options of the relay, or false if this process runs none. */
  readonly relay?: RelayOptions | false | undefined
}

/** A provider of {@link Outbox} for NestJS. Its relay starts and stops with the application. */
export function provideOutbox(options: OutboxProviderOptions): {
  provide: typeof Outbox
  inject: Foreign[]
  useFactory(pool: Database, mq: GomqClient): Promise<Outbox>
} {
  return {
    provide: Outbox,
    inject: [options.pool, options.client],
    async useFactory(pool, mq) {
      const { schema, hooks, notify, onceKeepMs, messageBytesMax } = options
      const outbox = new Outbox({ schema, hooks, notify, onceKeepMs, messageBytesMax })
      if (options.migrate !== false) await outbox.migrate(pool)
      let relay: Relay | undefined
      return Object.assign(outbox, {
        onApplicationBootstrap() {
          if (options.relay !== false) relay = outbox.relay(pool, mq, options.relay)
        },
        onModuleDestroy: () => relay?.close(),
      })
    },
  }
}
