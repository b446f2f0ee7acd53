import { GomqError } from '@gomq/protocol'
import type { ErasureResult, ScrubStatus } from '@gomq/protocol/api/internal'
import { errorMessage } from '@gomq/protocol/internal'
import type { Broker } from '../../../broker.js'
import { ERASED_PER_STEP } from '../../../limits.js'
import { printable } from '../../../printable.js'
import type { Handlers } from '../handler.js'
import { type RequestMemory, storedChange } from '../stored-change.js'
import { type ErasureProgress, ErasureSearch } from './erasure-search.js'

/** Number of places that an erasure names if it could not reach them. */
const NAMED_MAX = 20

/** The operations that erase messages, and that get them out of the files. */
export function erasureHandlers(broker: Broker): Pick<Handlers, 'eraseMessages' | 'startScrub' | 'getScrub'> {
  return {
    eraseMessages: async ({ dryRun, ...query }, { requester, memory }) => {
      const { filter, offsets, key } = query
      requester.manages(filter)
      if ((offsets === undefined) === (key === undefined))
        throw new GomqError('INVALID_ARGUMENT', 'name the messages either by their offsets or by a key')
      const search = new ErasureSearch(broker, query, requester, memory?.progress as ErasureProgress | undefined)
      await search.begin()
      // The log first: the archive may be slow or away.
      if (!dryRun) await erase(broker, search, memory)
      await search.searchArchive()
      if (dryRun) return { ...resultOf(search, [], 'nothing is changed'), dryRun }
      await erase(broker, search, memory)
      const unpurged = await broker.archive
        ?.purgeNow()
        .catch((error: unknown) => [`the archive could not be written (${errorMessage(error)})`])
      const { messages, copies } = search.result
      const by = { user: printable(requester.user ?? ''), filter: printable(filter) }
      broker.brokerLog.info({ ...by, offsets, isByKey: key !== undefined, messages, copies }, 'messages were erased')
      return resultOf(search, unpurged ?? [], 'the messages that were found are erased')
    },

    startScrub: async () => {
      await broker.scrub()
      return scrubStatus(broker)
    },

    getScrub: () => scrubStatus(broker),
  }
}

/** @throws GomqError UNAVAILABLE  the archive may still hold some of the messages; the message says where */
function resultOf(search: ErasureSearch, unpurged: readonly string[], done: string): ErasureResult {
  const problems = [...new Set([...search.problems, ...unpurged])]
  if (problems.length === 0) return search.result
  const more = problems.length > NAMED_MAX ? `; and ${problems.length - NAMED_MAX} more` : ''
  throw new GomqError(
    'UNAVAILABLE',
    `${done}, but ${problems.slice(0, NAMED_MAX).join('; ')}${more}; ask again when that is mended or removed`,
  )
}

/** Erases what was found, and then the copies that the broker has made of it in the meantime. */
async function erase(broker: Broker, search: ErasureSearch, memory: RequestMemory | undefined): Promise<void> {
  // An earlier run of the request may have stopped before the call without messages, so that call is made anyway.
  let found = search.takeFound()
  for (let isDue = found.length > 0 || memory?.progress !== undefined; isDue; isDue = found.length > 0) {
    // The newest go first, because copies are found through their originals: after a crash, a resent request finds the
    // rest.
    for (let end = found.length; end > 0; end -= ERASED_PER_STEP) {
      const some = found.slice(Math.max(0, end - ERASED_PER_STEP), end)
      const progress = search.progressAfter(some)
      await storedChange(
        broker,
        memory,
        (_: undefined) => ({ progress }),
        ({ erasing }, nowMs, reply) => erasing.erase(some, nowMs, reply),
      )
    }
    // When this has committed, so has every copy and error that was appended while the erasure was pending.
    await broker.command(({ erasing }, nowMs) => erasing.erase([], nowMs))
    await search.findLateCopies()
    found = search.takeFound()
  }
}

function scrubStatus(broker: Broker): ScrubStatus {
  const { requestAt, scrubbedTo: own } = broker.scrubs
  const { brokers: known, replicas } = broker.cluster
  const isRequested = requestAt > 0
  const brokers = known.map(({ id, role, scrubbedTo = 0 }) => ({
    id,
    isDone: isRequested && (id === broker.id && role !== 'gone' ? own : scrubbedTo) >= requestAt,
  }))
  return { isRequested, isDone: brokers.length >= replicas && brokers.every(({ isDone }) => isDone), brokers }
}
