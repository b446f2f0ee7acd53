import { GomqError, queueOf, shown } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { withEffect } from '../plans/effect.js'
import { erasureEffect } from './erasure-count.js'
import { ErasureRuns, namedOf } from './erasure-runs.js'
import { scrubStatus } from './scrub-status.js'
import { jobsOfTenant } from './tenant-jobs.js'

/** The operations that erase messages, and that get them out of the files. */
export function erasureHandlers(
  broker: Broker,
  runs: ErasureRuns = new ErasureRuns(broker),
): Pick<Handlers, 'eraseMessages' | 'listErasures' | 'startScrub' | 'getScrub'> {
  return {
    eraseMessages: async ({ dryRun, tenant, ...named }, { requester, memory }) => {
      requester.manages(named.filter)
      if ([named.offsets, named.key, tenant].filter((each) => each !== undefined).length !== 1)
        throw new GomqError('INVALID_ARGUMENT', 'name the messages either by their offsets, by a key or by a tenant')
      const { offsets, left = [] } =
        tenant === undefined ? { offsets: named.offsets } : await jobsOfTenant(broker, named.filter, tenant)
      const query = { ...named, offsets }
      const queue = queueOf(query.filter)
      if (queue !== undefined && broker.listing.settingsOf(query.filter) === undefined) {
        // The jobs of a deleted queue may still be in the files or in the archive.
        const { problems, result } = await runs.preview(query, requester)
        if (problems.length + result.messages + result.copies === 0)
          throw new GomqError(
            'NO_SUCH_GROUP',
            `no queue has the name ${shown(queue)}, so nothing is erased; 'gomqctl queues' lists them`,
          )
      }
      if (dryRun) {
        const { problems, result, listed, isArchiveAway } = await runs.preview(query, requester)
        const code = isArchiveAway ? 'UNAVAILABLE' : 'ERASURE_INCOMPLETE'
        if (problems.length > 0)
          throw unreachedError(code, 'nothing is changed', namedOf(problems), 'there may be more to erase')
        return withEffect(result, [...erasureEffect(query.filter, result, listed), ...left], true)
      }
      const { id, stage, unreached, messages, copies, missing } = await runs.erase(query, requester, memory)
      const effect = erasureEffect(query.filter, { messages, copies }, runs.listedBy(id))
      if (stage === 'done') return withEffect({ messages, copies, missing }, [...effect, ...left])
      if (stage === 'incomplete')
        throw unreachedError(
          'ERASURE_INCOMPLETE',
          'all that could be reached is erased',
          unreached,
          'mend or remove that, and erase again',
        )
      throw unreachedError(
        'ERASURE_INCOMPLETE',
        'the messages in the log are erased',
        unreached,
        "the broker keeps trying, and 'gomqctl topics erasures' says when it is done",
      )
    },

    listErasures: () => ({ items: runs.all }),

    startScrub: async () => {
      await broker.scrub()
      return scrubStatus(broker)
    },

    getScrub: () => scrubStatus(broker),
  }
}

function unreachedError(code: GomqError['code'], done: string, places: readonly string[], advice: string): GomqError {
  return new GomqError(code, `${done}, but ${places.join('; ')}; ${advice}`)
}
