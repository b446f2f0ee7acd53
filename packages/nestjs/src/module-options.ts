import type { ConnectOptions, Duration, QueueOptions } from '@gomq/client'

/** Options of a client, and of the workers that use it. */
export interface GomqModuleOptions extends ConnectOptions {
  /** `gomq://host:port`; for a cluster, the addresses of all its brokers. */
  readonly url: string | readonly string[]
  /**
   * Whether workers and schedules start with the application; true by default. If false, they start when the program
   * calls `app.get(GomqWorkers).start()`.
   */
  readonly startWorkers?: boolean
  /**
   * Milliseconds that handlers and the client have together to finish when the application shuts down; 10,000 by
   * default. Then the messages of running handlers go to other processes, and the attempt does not count.
   */
  readonly closeTimeoutMs?: Duration
}

/** Options that distinguish several clients of an application. */
export interface GomqModuleExtras {
  /**
   * The name of an additional client. `@InjectGomq(name)` injects it, and `@GomqWorker(topics, { client: name })` uses
   * it.
   */
  readonly name?: string
}

/** Options of `GomqModule.registerQueue`: those of `client.queue`, plus the client to use. */
export interface GomqQueueOptions extends QueueOptions {
  /** The name that the client's module was given; by default the client without a name. */
  readonly client?: string
}

/** A class that makes the options, for `forRootAsync({ useClass })` and `useExisting`. */
export interface GomqOptionsFactory {
  /** Called once, at startup. */
  createGomqOptions(): GomqModuleOptions | Promise<GomqModuleOptions>
}
