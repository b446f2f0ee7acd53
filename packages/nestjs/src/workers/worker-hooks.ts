import { Inject, Module, type OnApplicationBootstrap, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common'
import { ModulesContainer } from '@nestjs/core'
import { GomqSharedModule } from '../shared-module.js'
import { GomqWorkers } from './gomq-workers.js'

/**
 * Starts the workers after the bootstrap hooks of all other modules, and ends them before their destroy hooks.
 *
 * Nest has no public way to ask for that. It starts modules in the order of their distance from the root, the farthest
 * first, and ends them in reverse. From 12.8 on, a module that a global one injects from starts early whatever its
 * distance. So this module exports nothing.
 */
@Module({ imports: [GomqSharedModule] })
export class GomqWorkerHooksModule implements OnModuleInit, OnApplicationBootstrap, OnModuleDestroy {
  /** Undefined if a test has overridden the provider. */
  readonly #workers: GomqWorkers | undefined

  constructor(@Inject(GomqWorkers) workers: unknown, @Inject(ModulesContainer) modules: ModulesContainer) {
    this.#workers = workers instanceof GomqWorkers ? workers : undefined
    for (const module of modules.values()) if (module.metatype === GomqWorkerHooksModule) module.distance = -1
  }

  onModuleInit(): void {
    this.#workers?.deferBootstrap()
  }

  async onApplicationBootstrap(): Promise<void> {
    await this.#workers?.bootstrap()
  }

  async onModuleDestroy(): Promise<void> {
    await this.#workers?.onModuleDestroy()
  }
}
