import type { GroupMessage } from '@gomq/client'
import { BadRequestException, Logger } from '@nestjs/common'
import type { ContextId, ExternalContextCreator } from '@nestjs/core'
import { EmptyError, isObservable } from 'rxjs'
import { completion } from '../completion.js'
import { PARAMETERS } from './decorators.js'
import { abortAll } from './method-limits.js'

/** Key of the metadata where Nest keeps the filters of a method. */
export const FILTERS = '__exceptionFilters__'

/** The parameter types of `@Body()`, and of `@Ctx()` from the microservices. */
const BODY = 3
const CONTEXT = 6

/** An object and its method that handles messages. `contextId` is set if Nest created providers for one message. */
export interface Handling {
  readonly instance: object
  readonly method: string
  readonly contextId?: ContextId
  /** Id of the provider or controller. */
  readonly inquirerId: string
  /** Key of the module that has the guards and other enhancers of the method. */
  readonly moduleKey: string
}

/**
 * Returns a function that calls the method with a message, inside the pipes and filters that Nest has for it, and the
 * guards and interceptors of the method and its class. Global ones are written for requests: their time limit would
 * repeat a job, and their envelope would hide its failure. The function rejects if any of them fails, and never settles
 * before the method.
 *
 * Filters are called with the error, and may throw another one in its place. Their return value is ignored: a filter
 * that only logs must not cause a failed message to be acknowledged.
 */
export function methodCall(
  creator: ExternalContextCreator,
  { instance, method, contextId, inquirerId, moduleKey }: Handling,
): (work: GroupMessage | GroupMessage[]) => Promise<unknown> {
  /** By the work of each call, what the method has returned, while that is pending. */
  const running = new WeakMap<object, Promise<unknown>>()
  // These fields are private.
  const consumer = creator['interceptorsConsumer']
  const contexts: ExternalContextCreator = Object.assign(Object.create(creator), {
    guardsContextCreator: withoutGlobals(creator['guardsContextCreator']),
    interceptorsContextCreator: withoutGlobals(creator['interceptorsContextCreator']),
    interceptorsConsumer: {
      intercept(interceptors: unknown[], args: object[], host: object, handler: object, next: Next, type: string) {
        const watched = () => {
          const result = next().finally(() => running.delete(args[1]!))
          running.set(args[1]!, result)
          return result
        }
        return consumer.intercept(interceptors, args, host, handler, interceptors.length > 0 ? watched : next, type)
      },
    },
    // Nest 11 searches by class, and so finds no module for a controller or a provider with another token.
    getContextModuleKey: () => moduleKey,
    // Nest fails for an empty Observable, with an error that the method's own code may throw too.
    transformToResult: (result: unknown) => result,
  })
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

  return async (work) => {
    const messages = [work].flat()
    const message = messages[0]!
    const value = Array.isArray(work) ? work.map((each) => each.value) : work.value
    try {
      const result: unknown = await call(value, work)
      const last = isObservable(result) ? await completion(result, message) : result
      await running.get(work)
      return last
    } catch (error) {
      if (running.has(work)) {
        abortAll(messages, error)
        await running.get(work)?.catch(() => undefined)
      }
      // Filters would report it as a failure.
      if (Object(error).subcode === 'SUSPENDED') throw error
      const thrown: unknown = await filter(value, work, error).then(
        () => error,
        (other) => (other === error || isChosen(other, message) ? other : error),
      )
      // The error does not say which message of a batch is invalid, so none of them is given up at once.
      if (!(thrown instanceof BadRequestException) || messages.length > 1) throw thrown
      return message.fail(reasonOf(thrown))
    }
  }
}

type Next = () => Promise<unknown>

function withoutGlobals(enhancers: object): object {
  return Object.assign(Object.create(enhancers), { getGlobalMetadata: () => [] })
}

/**
 * Whether a filter threw this on purpose. A filter for HTTP fails with a `TypeError` when it takes the message for a
 * response, and Nest throws an `EmptyError` if a filter returns an empty Observable.
 */
function isChosen(thrown: unknown, { topic }: GroupMessage): boolean {
  if (!(thrown instanceof TypeError)) return !(thrown instanceof EmptyError)
  new Logger('GomqWorkers').warn(
    `an exception filter failed for a message of '${topic}': ${thrown.message}; a filter for HTTP must ask isGomqContext(host) first`,
  )
  return false
}

/** The validation errors that Nest's pipes found. They are in the exception's response, not in its `message`. */
function reasonOf(error: BadRequestException): string {
  const response = error.getResponse()
  const { message = error.message } = Object(response) as { message?: string | string[] }
  return [message].flat().join('; ')
}
