import type { GroupMessage } from '@gomq/client'
import { BadRequestException } from '@nestjs/common'
import type { ContextId, ExternalContextCreator } from '@nestjs/core'
import { PARAMETERS } from './handlers.js'

/** Key of the metadata where Nest keeps the filters of a method. */
const FILTERS = '__exceptionFilters__'

/** The parameter types of `@Body()`, and of `@Ctx()` from the microservices. */
const BODY = 3
const CONTEXT = 4

/** An object and its method that handles messages. `contextId` is set if Nest created the object for one message. */
export interface Handling {
  readonly instance: object
  readonly method: string
  readonly contextId?: ContextId
  readonly inquirerId?: string
}

/**
 * Returns a function that calls the method with a message, inside the guards, interceptors, pipes and filters that Nest
 * has for it. It rejects if any of them fails.
 *
 * Filters are called with the error, and may throw another one in its place. Their return value is ignored: a filter
 * that only logs must not cause a failed message to be acknowledged.
 */
export function methodCall(
  contexts: ExternalContextCreator,
  { instance, method, contextId, inquirerId }: Handling,
): (message: GroupMessage) => Promise<unknown> {
  const callback = (instance as Record<string, (...args: unknown[]) => unknown>)[method]!
  const parameters = {
    exchangeKeyForValue: (type: number, property: unknown, [value, message]: unknown[]) => {
      if (type === CONTEXT) return message
      if (type !== BODY) return undefined
      return typeof property === 'string' ? (value as Record<string, unknown> | null)?.[property] : value
    },
  }
  const scope = [contextId, inquirerId] as const
  const inside = { guards: true, interceptors: true, filters: false }
  const call = contexts.create(instance, callback, method, PARAMETERS, parameters, ...scope, inside, 'gomq')

  const fail = (_value: unknown, _message: unknown, error: unknown) => {
    throw error
  }
  Reflect.defineMetadata(FILTERS, Reflect.getMetadata(FILTERS, callback), fail)
  const outside = { guards: false, interceptors: false, filters: true }
  const filter = contexts.create(instance, fail, `${method} failed`, undefined, undefined, ...scope, outside, 'gomq')

  return async (message) => {
    const { value } = message
    try {
      return await call(value, message)
    } catch (error) {
      const thrown: unknown = await filter(value, message, error).then(
        () => error,
        (other) => other,
      )
      if (!(thrown instanceof BadRequestException)) throw thrown
      await message.fail(reasonOf(thrown))
    }
  }
}

/** The validation errors that Nest's pipes found. They are in the exception's response, not in its `message`. */
function reasonOf(error: BadRequestException): string {
  const response = error.getResponse()
  const { message = error.message } = Object(response) as { message?: string | string[] }
  return [message].flat().join('; ')
}
