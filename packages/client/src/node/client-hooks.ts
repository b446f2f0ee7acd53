import type { ClientDriver } from './client-driver.js'
import type { ResolvedConnectOptions } from './connecting/connect-options.js'
import { type Delivery, HookedDeliveries, HookedPublish, hookedRequest, type ServerAddress } from './hooks.js'
import type { PublishOptions } from './options/options.js'
import type { Message } from './subscribing/message.js'

/** Runs the hooks of one client around its calls. A client without hooks pays nothing for them. */
export class ClientHooks {
  readonly #hooks: ResolvedConnectOptions['hooks']
  readonly #driver: ClientDriver

  constructor(hooks: ResolvedConnectOptions['hooks'], driver: ClientDriver) {
    this.#hooks = hooks
    this.#driver = driver
  }

  /**
   * Starts the hooks for a publish or a new job; undefined without hooks. The caller settles the result.
   * @param request  the message that this one answers
   */
  ofPublish(
    topic: string | undefined,
    options: PublishOptions | undefined,
    request?: Message,
    jobId?: string,
  ): HookedPublish | undefined {
    if (this.#hooks.length === 0) return undefined
    const source = { ...this.#caller(), topic, ...(request && { request }), ...(jobId && { jobId }) }
    return new HookedPublish(this.#hooks, source, options?.headers)
  }

  /** The hooks for messages of a subscription or worker; undefined without hooks. */
  ofDeliveries(
    given: string | readonly string[],
    source: Pick<Delivery, 'group' | 'subscription' | 'isWorker'>,
  ): HookedDeliveries | undefined {
    if (!this.#hooks.some(({ handle }) => handle !== undefined)) return undefined
    const filters = [given].flat()
    return new HookedDeliveries(this.#hooks, () => ({ ...this.#caller(), filters, ...source }))
  }

  aroundRequest<T>(topic: string, request: () => Promise<Message<T>>): Promise<Message<T>> {
    return this.#hooks.length === 0 ? request() : hookedRequest(this.#hooks, { ...this.#caller(), topic }, request)
  }

  /** What every hook learns about the client. */
  #caller(): { readonly clientId: string; readonly server: ServerAddress } {
    const { host, port } = this.#driver.link.address
    return { clientId: this.#driver.session.connack?.clientId ?? '', server: { host, port } }
  }
}
