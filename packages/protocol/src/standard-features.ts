import { DELAY_FEATURE } from './batch/delay.js'
import { JOINED_BATCHES_FEATURE } from './batch/joined-batches.js'
import {
  CHECKPOINTS_FEATURE,
  COSTS_FEATURE,
  DEVICES_FEATURE,
  HOLD_LISTS_FEATURE,
  JOB_HOLDS_FEATURE,
  JOB_ROWS_FEATURE,
  PINNED_SETTINGS_FEATURE,
  PIPELINING_FEATURE,
  QUEUE_CALLS_FEATURE,
} from './feature-level.js'
import { BATCH_IDS_FEATURE } from './packets/batch-ids.js'
import { CALLS_FEATURE } from './packets/call.js'
import { DEDUPE_FEATURE } from './packets/dedupe.js'
import { FENCES_FEATURE } from './packets/fence.js'
import { CREDIT_RESET_FEATURE, GROUPS_FEATURE } from './packets/group.js'
import { GROUP_MESSAGES_FEATURE } from './packets/group-messages.js'
import { INTEREST_FEATURE } from './packets/interest.js'
import { JOBS_FEATURE } from './packets/job.js'
import { JOB_OUTPUT_FEATURE } from './packets/job-output.js'
import { OUTPUT_LISTS_FEATURE } from './packets/output-lists.js'
import { PUBLISH_LISTS_FEATURE } from './packets/publish.js'
import { QUEUES_FEATURE } from './packets/queue.js'
import { SCHEDULES_FEATURE } from './packets/schedule.js'
import { EXCLUSIVE_IMPORTS_FEATURE, EXCLUSIVE_JOBS_FEATURE, JOB_WAITS_FEATURE } from './packets/suspension.js'
import { RESETS_FEATURE, TENANTS_FEATURE } from './packets/tenant.js'

/** The features that every client of this release asks for, and that every broker of it grants. */
export const STANDARD_FEATURES: readonly string[] = [
  GROUPS_FEATURE,
  GROUP_MESSAGES_FEATURE,
  SCHEDULES_FEATURE,
  DEDUPE_FEATURE,
  DELAY_FEATURE,
  BATCH_IDS_FEATURE,
  CALLS_FEATURE,
  JOBS_FEATURE,
  TENANTS_FEATURE,
  CREDIT_RESET_FEATURE,
  QUEUES_FEATURE,
  FENCES_FEATURE,
  INTEREST_FEATURE,
  JOB_ROWS_FEATURE,
  QUEUE_CALLS_FEATURE,
  PIPELINING_FEATURE,
  PINNED_SETTINGS_FEATURE,
  JOB_HOLDS_FEATURE,
  HOLD_LISTS_FEATURE,
  CHECKPOINTS_FEATURE,
  DEVICES_FEATURE,
  PUBLISH_LISTS_FEATURE,
  JOINED_BATCHES_FEATURE,
  JOB_OUTPUT_FEATURE,
  JOB_WAITS_FEATURE,
  OUTPUT_LISTS_FEATURE,
  EXCLUSIVE_JOBS_FEATURE,
  COSTS_FEATURE,
  EXCLUSIVE_IMPORTS_FEATURE,
  RESETS_FEATURE,
]
