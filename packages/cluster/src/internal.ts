export type { WatchedLog } from './copy-fetch.js'
export type { DiskMeasures, OwnCondition } from './core/disk-condition.js'
export * from './stop-wait.js'
