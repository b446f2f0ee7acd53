export { type GomqHealth, GomqHealthIndicator } from './gomq-health.js'
export { GomqModule } from './gomq-module.js'
export type { GomqModuleExtras, GomqModuleOptions, GomqOptionsFactory } from './module-options.js'
export { getGomqToken, InjectGomq } from './tokens.js'
export {
  GomqSchedule,
  GomqWorker,
  type GomqWorkerOptions,
  isGomqContext,
  OnGomqWorkerEvent,
} from './workers/decorators.js'
export { GomqWorkers } from './workers/gomq-workers.js'
