import type { GroupMessage, WorkHandler } from '@gomq/client'
import type { Type } from '@nestjs/common'
import {
  ApplicationConfig,
  type ContextId,
  ContextIdFactory,
  type ExternalContextCreator,
  type ModuleRef,
} from '@nestjs/core'
import { PARAMETERS } from './decorators.js'
import { type FoundMethod, type Host, isSingleton } from './discovery.js'
import { FILTERS, methodCall } from './method-call.js'

/** Keys of the metadata where Nest keeps each kind of enhancer. */
const ENHANCERS = { guard: '__guards__', interceptor: '__interceptors__', pipe: '__pipes__', filter: FILTERS } as const

/** Has Nest create what a decorated method needs, its object and its enhancers, each in its scope. */
export class Scopes {
  readonly #contexts: ExternalContextCreator
  readonly #moduleRef: ModuleRef
  /** `moduleRef.resolve` goes by token, which providers of several modules may share. The injector does not. */
  readonly #injector: ModuleRef['injector']

  constructor(contexts: ExternalContextCreator, moduleRef: ModuleRef) {
    this.#contexts = contexts
    this.#moduleRef = moduleRef
    // The field is protected.
    this.#injector = moduleRef['injector']
  }

  /** Returns the function that calls the method for a message. Providers with a scope are created for each message. */
  async handlerOf(found: FoundMethod): Promise<WorkHandler> {
    const { host, name } = found
    const handling = { method: name, inquirerId: host.id, moduleKey: host.host!.token }
    const scoped = [...this.#scopedGlobals(), ...(await this.#ownEnhancers(found))].filter((each) => !isSingleton(each))
    if (isSingleton(host) && scoped.length === 0)
      return methodCall(this.#contexts, { ...handling, instance: host.instance })
    // Nest creates the global enhancers with a scope only for controllers, and transient ones only for a host that has
    // request scope. This view of the host gets both, and a singleton stays a singleton.
    const view: Host = Object.assign(Object.create(host), {
      isDependencyTreeStatic: () => false,
      getEnhancersMetadata: () => scoped,
    })
    return async (message) => {
      const contextId = this.#contextOf(message)
      await this.#injector.loadEnhancersPerContext(view, contextId, view)
      const instance = await this.#instanceIn(host, contextId)
      return methodCall(this.#contexts, { ...handling, instance, contextId })(message)
    }
  }

  /** Calls the method without enhancers. Its provider can inject `message` as `REQUEST`. */
  async call({ host, name }: FoundMethod, argument: unknown, message: GroupMessage | undefined): Promise<unknown> {
    const instance = isSingleton(host) ? host.instance : await this.#instanceIn(host, this.#contextOf(message))
    return instance[name](argument)
  }

  #contextOf(message: GroupMessage | undefined): ContextId {
    const contextId = ContextIdFactory.create()
    this.#moduleRef.registerRequestByContextId(message, contextId)
    return contextId
  }

  async #instanceIn(host: Host, contextId: ContextId): Promise<object> {
    if (isSingleton(host)) return host.instance
    const module = host.host!
    const collection = module.controllers.get(host.token) === host ? module.controllers : module.providers
    return this.#injector.loadPerContext(host.instance, module, collection, contextId, host)
  }

  #scopedGlobals(): Host[] {
    const config = this.#moduleRef.get(ApplicationConfig)
    return [...config.getGlobalRequestPipes(), ...config.getGlobalRequestFilters()]
  }

  /**
   * The enhancers that the method and its class name by class. Nest does not look at the class of a factory or a value,
   * and would leave its guards out, so they are added to the module here.
   */
  async #ownEnhancers({ host, prototype, name }: FoundMethod): Promise<Host[]> {
    const module = host.host!
    const parameters: Record<string, { readonly pipes?: unknown[] }> =
      Reflect.getMetadata(PARAMETERS, prototype.constructor, name) ?? {}
    const enhancers: Host[] = []
    for (const kind of Object.keys(ENHANCERS) as (keyof typeof ENHANCERS)[]) {
      const named: unknown[] = [prototype.constructor, prototype[name] as object].flatMap(
        (target) => Reflect.getMetadata(ENHANCERS[kind], target) ?? [],
      )
      if (kind === 'pipe') named.push(...Object.values(parameters).flatMap(({ pipes }) => pipes ?? []))
      for (const type of named.filter((each): each is Type => typeof each === 'function')) {
        if (!module.injectables.has(type)) {
          module.addInjectable(type, kind)
          const added = module.injectables.get(type)!
          this.#injector.loadPrototype(added, module.injectables)
          await this.#injector.loadInjectable(added, module)
        }
        enhancers.push(module.injectables.get(type)!)
      }
    }
    return enhancers
  }
}
