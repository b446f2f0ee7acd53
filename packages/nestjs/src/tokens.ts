import { GomqClient, type Queue } from '@gomq/client'
import { Inject, type InjectionToken } from '@nestjs/common'

/**
 * The injection token of a client: the class `GomqClient`, or a string if the module was given a `name`.
 *
 *     { provide: Shop, inject: [getGomqToken('shop')], useFactory: (mq: GomqClient) => new Shop(mq) }
 */
export function getGomqToken(name?: string): InjectionToken<GomqClient> {
  return name === undefined ? GomqClient : `GomqModule with the name '${name}'`
}

/** Injects the client of the module with this name. The client without a name needs no decorator. */
export function InjectGomq(name?: string): PropertyDecorator & ParameterDecorator {
  return Inject(getGomqToken(name))
}

/** The injection token of a queue, for factories and `overrideProvider`. @param client  the name of its client */
export function getGomqQueueToken(name: string, client?: string): InjectionToken<Queue> {
  return `GomqModule.registerQueue('${name}'${client === undefined ? '' : `, { client: '${client}' }`})`
}

/** Injects a queue. The module must import `GomqModule.registerQueue(name)`. @param client  the name of its client */
export function InjectGomqQueue(name: string, client?: string): PropertyDecorator & ParameterDecorator {
  return Inject(getGomqQueueToken(name, client))
}

/** Token of the options with which a queue is registered. */
export function queueOptionsToken(name: string, client?: string): string {
  return `options of ${String(getGomqQueueToken(name, client))}`
}

/** Token of the options of a module with this name. */
export function optionsToken(name?: string): string {
  return `options of ${name === undefined ? 'GomqModule' : String(getGomqToken(name))}`
}

/** Token of the broker address that replaces all others in tests. */
export const TEST_URL = 'address of the test broker'
