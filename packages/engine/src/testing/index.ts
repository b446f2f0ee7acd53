export type { NewJob, Outcome, Settings } from './calls.js'
export { ModelQueue } from './model-queue.js'
export { isOpen, type Row } from './row.js'
