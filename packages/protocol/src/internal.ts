// For the other packages of GoMQ. Unstable: any release may change it.
export { ADMIN_PREAMBLE, beginsWithAdminPreamble } from './admin-preamble.js'
export { batchOfRanges } from './batch/batch-part.js'
export { keepOnly } from './batch/keep-only.js'
export { NO_PRODUCER } from './batch/no-producer.js'
export { publishedTopicOf } from './batch/published-topic.js'
export { checkHeaderCount } from './batch/record-writer.js'
export { type FormerFloor, FormerFloors, isOfOneTopic } from './former-floor.js'
export {
  GROUP_SETTING_NAMES,
  GROUP_SETTINGS,
  GROUP_STATE_SLOTS,
  type GroupSetting,
  mapGroupSettings,
} from './group-setting-table.js'
export { storedGroupSettings, validateRetry } from './group-settings.js'
export { ignoredChange } from './schedule-settings.js'
export { SESSION_NEVER_EXPIRES } from './session-expiry.js'
export { shown } from './shown-value.js'
