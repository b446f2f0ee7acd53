import type { KnownFault } from '@gomq/test-support/faults'
import type { Call, NewJob } from './calls.js'
import type { ModelQueue } from './model-queue.js'
import { isOpen, isWaiting, type Row } from './row.js'
import { KEEP_ALL } from './steps.js'

/** How the comparison steers around a known fault. */
export interface Detour {
  /** Whether the call is left out. @param added  all jobs so far */
  skips?(call: Call, model: ModelQueue, added: readonly NewJob[]): boolean
  /** Whether the call waits until the engine is at rest. */
  delays?(call: Call, model: ModelQueue): boolean
}

/** The known faults that the model finds. For those with an empty entry, `comparison.ts` asks by their names. */
export const DETOURS: Partial<Record<KnownFault, Detour>> = {
  'removed-job-runs': {
    delays: (call, model) => removedBy(call, model).some((row) => isWaiting(row) && (row.after ?? row.delayMs)),
  },
  'removed-job-keeps-id': {
    skips: (call, model) => removedBy(call, model).some((row) => row.dedupeId && row.queued),
  },
  'errors-pushed-out': {},
  'key-shared-by-tenants': {
    skips: ([name, given], { rows, settings }) => {
      const jobs = [...rows, ...(name === 'add' ? given : [])].filter(({ key }) => key)
      const { tenants } = name === 'configure' ? given : settings
      return tenants && jobs.some((a) => jobs.some((b) => a.key === b.key && a.tenant !== b.tenant))
    },
  },
  'running-job-forgotten': {
    skips: ([name, given], { rows, settings }) => {
      const { count, ms } = (name === 'configure' ? given : settings).keep.done
      const isCancelled = ({ id, state }: Row) =>
        state === 'cancelled' || name === 'purge' || (name === 'cancel' && given === id)
      const isBrief = ({ keepMs = ms }: Row) => count < KEEP_ALL.count || keepMs < KEEP_ALL.ms
      return rows.some((row) => row.isRunning && isCancelled(row) && isBrief(row))
    },
  },
  'name-loses-job': {
    skips: ([name, unique], { rows }, added) =>
      name === 'find' &&
      added.filter((job) => job.unique === unique).length > 1 &&
      rows.filter((row) => row.unique === unique && isOpen(row)).length !== 1,
  },
  'purge-forgets-attempts': {
    skips: ([name], { rows }) => name === 'purge' && rows.some(({ state }) => state === 'retrying'),
  },
}

/** The jobs that a call tries to remove. */
function removedBy([name, action, which]: Call, model: ModelQueue) {
  if ((name !== 'change' && name !== 'changeAll') || action !== 'remove') return []
  const ids = name === 'change' ? [which] : model.list(which, false).map(({ id }) => id)
  return model.rows.filter(({ id }) => ids.includes(id))
}
