export { type GomqHealth, GomqHealthIndicator } from './gomq-health.js'
export { GomqModule } from './gomq-module.js'
export type { GomqModuleExtras, GomqModuleOptions, GomqOptionsFactory, GomqQueueOptions } from './module-options.js'
export { getGomqQueueToken, getGomqToken, InjectGomq, InjectGomqQueue } from './tokens.js'
export {
  GomqQueueWorker,
  type GomqQueueWorkerOptions,
  GomqSchedule,
  GomqWorker,
  type GomqWorkerOptions,
  isGomqContext,
  OnGomqWorkerEvent,
} from './workers/decorators.js'
export { GomqWorkers } from './workers/gomq-workers.js'
