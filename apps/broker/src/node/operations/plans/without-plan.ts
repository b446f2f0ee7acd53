import type { OperationName } from '@gomq/api'

const ADDS = 'it only adds what the request lists'
const NAMES_ONE = 'it changes only the one item that the request names'
const REVERSIBLE = 'it removes nothing, and can be undone'
const OF_WORKER = "it is a step of a worker's own jobs"

/** For each change without a dry run, the reason. */
export const WITHOUT_PLAN: Readonly<Partial<Record<OperationName, string>>> = {
  addJob: ADDS,
  addJobs: ADDS,
  addUser: ADDS,
  addToken: ADDS,
  runJob: NAMES_ONE,
  updateJob: NAMES_ONE,
  completeJob: NAMES_ONE,
  cancelDelayed: NAMES_ONE,
  deliverDelayed: NAMES_ONE,
  setSchedule: NAMES_ONE,
  editSchedule: NAMES_ONE,
  runSchedule: NAMES_ONE,
  deleteSchedule: NAMES_ONE,
  revokeToken: NAMES_ONE,
  resetUsed: NAMES_ONE,
  disconnectClient: NAMES_ONE,
  pauseSchedule: REVERSIBLE,
  resumeSchedule: REVERSIBLE,
  setTenant: REVERSIBLE,
  resizeCluster: REVERSIBLE,
  startScrub: 'it only clears the files of what is removed already',
  takeMessages: OF_WORKER,
  extendLeases: OF_WORKER,
  settleMessages: OF_WORKER,
  suspendJob: OF_WORKER,
  takeDeaths: OF_WORKER,
  writeJobOutput: OF_WORKER,
  resumeJobSteps: OF_WORKER,
  storeJobStep: OF_WORKER,
}
