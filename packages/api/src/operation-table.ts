import type { Page } from './listing.js'
import * as archive from './operations/archive.js'
import * as broker from './operations/broker.js'
import * as clients from './operations/clients.js'
import * as delayed from './operations/delayed.js'
import * as erasure from './operations/erasure.js'
import * as groupMessages from './operations/group-messages.js'
import * as groups from './operations/groups.js'
import * as history from './operations/history.js'
import * as jobOutput from './operations/job-output.js'
import * as jobSteps from './operations/job-steps.js'
import * as jobWaits from './operations/job-waits.js'
import * as jobs from './operations/jobs.js'
import * as messages from './operations/messages.js'
import * as policies from './operations/policies.js'
import * as queues from './operations/queues.js'
import * as roles from './operations/roles.js'
import * as schedules from './operations/schedules.js'
import * as tenants from './operations/tenants.js'
import * as tokens from './operations/tokens.js'
import * as topicExplanation from './operations/topic-explanation.js'
import * as topics from './operations/topics.js'
import * as troubles from './operations/troubles.js'
import * as users from './operations/users.js'
import * as workerSteps from './operations/worker-steps.js'
import * as workers from './operations/workers.js'

/** All admin operations by name. A file in `operations/` exports nothing but operations and types. */
export type Operations = typeof messages &
  typeof history &
  typeof topics &
  typeof topicExplanation &
  typeof policies &
  typeof erasure &
  typeof schedules &
  typeof delayed &
  typeof jobs &
  typeof jobOutput &
  typeof jobSteps &
  typeof workerSteps &
  typeof jobWaits &
  typeof queues &
  typeof groups &
  typeof groupMessages &
  typeof tenants &
  typeof workers &
  typeof clients &
  typeof users &
  typeof roles &
  typeof tokens &
  typeof archive &
  typeof troubles &
  typeof broker

/** All admin operations by name. */
export const OPERATIONS: Operations = {
  ...messages,
  ...history,
  ...topics,
  ...topicExplanation,
  ...policies,
  ...erasure,
  ...schedules,
  ...delayed,
  ...jobs,
  ...jobOutput,
  ...jobSteps,
  ...workerSteps,
  ...jobWaits,
  ...queues,
  ...groups,
  ...groupMessages,
  ...tenants,
  ...workers,
  ...clients,
  ...users,
  ...roles,
  ...tokens,
  ...archive,
  ...troubles,
  ...broker,
}

/** The name of an admin operation. */
export type OperationName = keyof Operations

type TypesOf<Name extends OperationName> = NonNullable<Operations[Name]['types']>

/** What a caller passes to an operation. */
export type InputOf<Name extends OperationName> = TypesOf<Name>['input']

/** What the broker's handler of an operation gets. */
export type CheckedInputOf<Name extends OperationName> = TypesOf<Name>['checked']

/** What an operation answers with. */
export type AnswerOf<Name extends OperationName> = TypesOf<Name>['answer']

/** The name of an operation that answers with a list, in pages. */
export type ListName = {
  [Name in OperationName]: AnswerOf<Name> extends Page<unknown> ? Name : never
}[OperationName]

/** An entry of a list. */
export type EntryOf<Name extends ListName> = AnswerOf<Name> extends Page<infer Entry> ? Entry : never

/** The name of an operation that has a dry run. */
export type PlannedName = {
  [Name in OperationName]: 'dryRun' extends keyof InputOf<Name> ? Name : never
}[OperationName]
