import { readFileSync } from 'node:fs'
import { OPERATIONS, type OperationName } from '@gomq/api'
import { expect, test } from 'vitest'

/** The operations of the admin API, by the file of the screen that offers them. */
const SCREENS: Readonly<Record<string, readonly OperationName[]>> = {
  'charts/group-history.tsx': ['getGroupStats'],
  'charts/overview-charts.tsx': ['getStats'],
  'clients/client-lists.tsx': [
    'deleteSession',
    'deleteSubscription',
    'listClientHistory',
    'listClientSubscriptions',
    'listClientTopics',
    'listClients',
    'listSessions',
    'listSubscriptions',
  ],
  'clients/client-page.tsx': ['disconnectClient'],
  'clients/clients-line.tsx': ['getClientSummary'],
  'environment.tsx': ['getVersion'],
  'groups/dead-messages.tsx': ['discard', 'getDeadCauses', 'redrive'],
  'groups/group-buttons.tsx': ['deleteGroup', 'setGroup', 'purgeGroup'],
  'groups/group-page.tsx': ['listInProgress', 'listWaiting', 'retryNow'],
  'groups/group-tenants.tsx': ['listTenants', 'setTenant'],
  'groups/groups-page.tsx': ['listGroups'],
  'groups/move-group.tsx': ['seekGroup'],
  'jobs/job-actions.tsx': ['cancelJobs', 'removeJobs', 'retryJobs', 'runJobs'],
  'jobs/job-buttons.tsx': ['cancelJob', 'removeJob', 'retryJob', 'runJob'],
  'jobs/job-forms.tsx': ['addJob', 'completeJob', 'updateJob'],
  'jobs/job-list.tsx': ['countJobs', 'listJobs'],
  'jobs/job-output.tsx': ['getJobChunks'],
  'jobs/job-page.tsx': ['getJob'],
  'jobs/named-steps.tsx': ['getJobSteps'],
  'messages/group-step.tsx': ['cancelRetries'],
  'messages/message-page.tsx': ['searchMessages', 'getMessageHistory', 'cancelDelayed', 'deliverDelayed'],
  'messages/message-value.tsx': ['readMessages'],
  'messages/messages-page.tsx': ['listTopics'],
  'pages/alert-cards.tsx': ['listDeadLetters'],
  'pages/archive-line.tsx': ['getArchive'],
  'pages/cluster-page.tsx': ['getCluster', 'resizeCluster'],
  'pages/disk-page.tsx': ['getDiskUsage'],
  'pages/erasures.tsx': ['getScrub', 'listErasures', 'startScrub'],
  'pages/overview-page.tsx': ['getTroubles'],
  'permissions.ts': ['getOwnRights'],
  'queues/queue-rows.ts': ['listQueues'],
  'schedules/schedule-form.tsx': ['checkCron', 'editSchedule', 'setSchedule'],
  'schedules/schedules-page.tsx': [
    'deleteSchedule',
    'listSchedules',
    'pauseSchedule',
    'resumeSchedule',
    'runSchedule',
    'getNextDelayed',
  ],
  'settings/reset-used.tsx': ['resetUsed'],
  'topics/erase-messages.tsx': ['eraseMessages'],
  'topics/policies-page.tsx': ['deletePolicy', 'listPolicies'],
  'topics/policy-form.tsx': ['setPolicy'],
  'topics/topic-page.tsx': ['deleteTopic', 'explainTopic'],
  'topics/topics-page.tsx': ['listTopicLevels'],
  'users/first-user-form.tsx': ['listAnonymousClients'],
  'users/roles-page.tsx': ['deleteRole', 'listRoles', 'setRole'],
  'users/tokens-page.tsx': ['addToken', 'listTokens', 'revokeToken'],
  'users/user-form.tsx': ['addUser', 'changeUser'],
  'users/users-page.tsx': ['deleteUser', 'listUsers'],
}

const OF_WORKERS = 'Only a worker calls it, for a job or a message that it holds.'

/** Why an operation has no screen. */
const WITHOUT_SCREEN: Readonly<Partial<Record<OperationName, string>>> = {
  addJobs: 'An operator enqueues one job at a time, with addJob. gomqctl enqueues the lines of a file.',
  getJobChildren: 'The page of a job lists its children with listJobs, which also filters them by state.',
  listDelayed: 'The page Schedules lists the delayed messages of all topics with searchMessages.',
  takeMessages: OF_WORKERS,
  extendLeases: OF_WORKERS,
  settleMessages: OF_WORKERS,
  suspendJob: OF_WORKERS,
  takeDeaths: OF_WORKERS,
  writeJobOutput: OF_WORKERS,
  resumeJobSteps: OF_WORKERS,
  storeJobStep: OF_WORKERS,
}

test('every operation has either a screen or a reason why it has none', () => {
  const listed = [...Object.values(SCREENS).flat(), ...Object.keys(WITHOUT_SCREEN)]
  expect(listed.sort()).toEqual(Object.keys(OPERATIONS).sort())
})

test.for(Object.entries(SCREENS))('%s calls its operations', ([file, operations]) => {
  const source = readFileSync(new URL(`../../src/${file}`, import.meta.url), 'utf8')
  expect(operations.filter((name) => !new RegExp(`['"]${name}['"]`).test(source))).toEqual([])
})
