import { type AddedJob, type CheckedInputOf, mapJobs } from '@gomq/api'
import type { Commands, Principal, Users } from '@gomq/engine'
import { completeGroupSettings, queueNameWarning, queueOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { HTTP } from '../../../measuring/client-measures.js'
import { ignoredSettingsWarning } from '../groups/unapplied-warning.js'
import type { Caller, Handlers } from '../handler.js'
import { storedChange } from '../stored-change.js'
import { groupNamedBy } from './job-address.js'
import { batchesOf, type CheckedJob, checkJob } from './new-job.js'

type Stored = Parameters<Parameters<Commands['jobs']['add']>[3]>[0]

const TOKEN_PREFIX = 'token:'

/** The operations that add jobs. */
export function addingHandlers(broker: Broker, messageBytesMax: number): Pick<Handlers, 'addJob' | 'addJobs'> {
  const checked = (group: string, job: CheckedInputOf<'addJob'>, caller: Caller) =>
    checkJob(broker, messageBytesMax, group, job, caller)
  return {
    addJob: async ({ children = [], owner, ...job }, caller) => {
      const added = mapJobs(children, (child) => checked(groupNamedBy(child), child, caller), 'children')
      const after = added.length === 0 ? job.after : [...(job.after ?? []), ...added.map(({ id }) => id)]
      // The first job carries the warning.
      return store([...added, checked(groupNamedBy(job), { ...job, after }, caller)], owner, caller, (all) => ({
        ...all[0],
        ...all.at(-1)!,
      }))
    },
    addJobs: async ({ queue, jobs, settings, owner }, caller) => {
      const all = mapJobs(jobs, (job) => checked(groupNamedBy({ queue }), { ...job, settings }, caller))
      return store(all, owner, caller, (added) => ({ jobs: added }))
    },
  }

  /** Stores jobs as an atomic unit. Warnings are about the group of the last one. */
  async function store<Answer>(
    all: readonly CheckedJob[],
    owner: string | undefined,
    caller: Caller,
    answerOf: (added: AddedJob[]) => Answer,
  ): Promise<Answer> {
    const { requester, memory, warn } = caller
    const batches = batchesOf(broker, messageBytesMax, all, caller)
    for (const { jobs } of batches) if (jobs.settings) completeGroupSettings(jobs.group, jobs.settings)
    const { group, settings } = all.at(-1)!.terms
    const warning = queueNameWarning(queueOf(group) ?? '')
    const warns = warning !== undefined && broker.listing.settingsOf(group) === undefined
    const outcomeOf = ({ knownJobs }: Stored) => {
      const earlier = new Map<string, string>()
      for (let i = 0; i < (knownJobs?.length ?? 0); i += 2) earlier.set(knownJobs![i]!, knownJobs![i + 1]!)
      const added = batches
        .flatMap(({ jobs }) => jobs.ids)
        .map((id, i) => ({
          id: earlier.get(id) ?? id,
          isDuplicate: earlier.has(id),
          ...(warns && i === 0 && { warning }),
        }))
      return { answer: answerOf(added) }
    }
    const { answer } = await storedChange(broker, memory, outcomeOf, ({ jobs }, nowMs, reply) => {
      const id = batches.find(({ followUpOf }) => followUpOf !== undefined)?.followUpOf
      const addedBy = id === undefined ? undefined : jobs.running(requester, id)
      jobs.add(principalFor(requester, owner, broker.users), batches, nowMs, reply, {
        isFollowUp: addedBy !== undefined,
        addedBy,
      })
    })
    for (const { batch } of batches) broker.clientMeasures?.trafficOf(HTTP).handlePublished(batch)
    const ignored = settings && ignoredSettingsWarning(broker.listing.settingsWithHistoryOf(group), settings)
    if (ignored) warn?.(ignored)
    return answer
  }
}

/** A client that logs in with a token does not know the name of its user. */
function principalFor(requester: Principal, owner: string | undefined, users: Users | undefined): Principal {
  const name = owner?.startsWith(TOKEN_PREFIX) ? users?.tokenBySecret(owner.slice(TOKEN_PREFIX.length))?.user : owner
  if (name === undefined || !users?.count) return requester
  // Each made-up name would have its own share of the capacity.
  return requester.addingFor(users.get(name) === undefined ? null : name)
}
