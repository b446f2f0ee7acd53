import type { EngineContext } from '../context/engine-context.js'
import { orderNameOf } from '../records/message-key.js'
import type { ConsumerGroups } from './consumer-groups.js'
import { DeadLetterLimits } from './failures/dead-letter-limits.js'
import type { GroupPort } from './group-port.js'
import type { GroupCommands } from './operating/group-commands.js'
import { JobMessages } from './operating/job-messages.js'
import { verifyGroups } from './verify-groups.js'

/** The groups as jobs get them. */
export function groupsForJobs(context: EngineContext, groups: ConsumerGroups, commands: GroupCommands): GroupPort {
  const { delivery, state } = context
  return {
    of: (name) => new JobMessages(context, groups, commands, name),
    get awaitsMembers() {
      return groups.awaitsMembers(delivery.nowMs)
    },
    get isErasing() {
      return groups.pendingErasures > 0
    },
    membershipOf: (connection, id) => {
      const found = groups.membershipOf(connection, id)
      return found && { group: found.coordinator.name, member: found.member }
    },
    orderNameOfKey: (key) => orderNameOf({}, '', key),
    jobsHeldBy: (connection) => groups.jobsHeldBy(connection),
    write: (batches, records, onCommitted) => groups.records.write(batches, delivery.nowMs, onCommitted, records),
    flush: () => groups.records.flush(delivery.nowMs),
    deadLimits: new DeadLetterLimits(context, groups),
    verify: (pinned, nowMs) => {
      const isDue = (groups.nextDeadlineMs ?? nowMs + 1) <= nowMs
      return isDue ? undefined : verifyGroups(state, groups, pinned)
    },
  }
}
