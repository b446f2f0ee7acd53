import type { GomqClient } from '@gomq/client'
import { Inject, Injectable } from '@nestjs/common'
import { ModuleRef } from '@nestjs/core'
import { getGomqToken } from './tokens.js'

/** The result of a health check, in the format that `HealthCheckService` of `@nestjs/terminus` expects. */
export type GomqHealth = Record<
  string,
  { readonly status: 'up' } | { readonly status: 'down'; readonly message: string }
>

/**
 * Reports to `@nestjs/terminus` whether the client is connected. It only checks the existing connection, and opens
 * none. Use it for readiness, not liveness: restarting the application does not help while a broker is down.
 *
 *     this.health.check([() => this.gomq.isHealthy('gomq')])
 */
@Injectable()
export class GomqHealthIndicator {
  readonly #moduleRef: ModuleRef

  /** @internal */
  constructor(@Inject(ModuleRef) moduleRef: ModuleRef) {
    this.#moduleRef = moduleRef
  }

  /**
   * Returns `{ [key]: { status: 'up' } }` if the client is connected, or else the status `'down'`.
   *
   * @param key     name of the result
   * @param client  the name that the client's module was given, if it has one
   */
  isHealthy(key: string, client?: string): GomqHealth {
    const { isConnected } = this.#moduleRef.get<GomqClient>(getGomqToken(client) as string, { strict: false })
    return { [key]: isConnected ? { status: 'up' } : { status: 'down', message: 'not connected to a broker' } }
  }
}
