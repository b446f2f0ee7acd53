import { createHash, randomBytes } from 'node:crypto'
import type { Consequence, Erasure, ErasureQuery } from '@gomq/api'
import { hashOfMessageKey, type StoredErasure } from '@gomq/engine'
import { commonFilter, errorMessage, GomqError } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { GROUP_LINES } from '../../../group-lines.js'
import { ERASED_PER_STEP } from '../../../limits.js'
import { printable } from '../../../printable.js'
import type { Requester } from '../requester.js'
import { type RequestMemory, storedChange } from '../stored-change.js'
import { type ErasureProgress, ErasureSearch } from './erasure-search.js'
import { awaitScrub } from './scrub-status.js'
import { covers, type Wanted } from './wanted.js'

/** How often the broker looks for erasures that nobody works on, and how long it waits after a failure. */
const CHECK_MS = 1_000
const RETRY_MS = 30_000

/** Number of erasures that may be under way. Each is kept in memory and in every snapshot. */
const OPEN_MAX = 1_000

/** Number of places that an erasure names if it could not reach them. */
const NAMED_MAX = 20

/** What is stored of an erasure. */
interface Details extends Pick<Erasure, 'filter' | 'stage' | 'unreached'> {
  readonly offsets?: readonly number[] | undefined
  readonly user: string | null
  readonly progress: ErasureProgress
  /** In the stage `disks`: its request for a scrub, and the brokers that have not carried it out in time. */
  readonly scrubAt?: number
  readonly unscrubbed?: readonly string[]
}

/** An erasure at work. */
interface Run extends Omit<Details, 'progress'> {
  readonly id: string
  readonly keyHash: string
  readonly search: ErasureSearch
  readonly memory: RequestMemory | undefined
}

/**
 * Carries out erasures. Each step stores how far its erasure is, so whichever broker leads goes on with it:
 *
 *     log: search and erase -> archive: search and erase -> objects: write them again -> disks: scrub -> done
 */
export class ErasureRuns {
  readonly #broker: Broker
  readonly #running = new Map<string, Promise<Erasure>>()
  /** When each erasure was last left unfinished, since this broker began to lead. */
  readonly #leftAtMs = new Map<string, number>()

  constructor(broker: Broker) {
    this.#broker = broker
    const timer = setInterval(() => {
      if (broker.state === 'stopped' || broker.state === 'failed') clearInterval(timer)
      else this.#check()
    }, CHECK_MS).unref()
  }

  /** The newest first. */
  get all(): Erasure[] {
    return this.#broker.storedErasures.map(described).sort((a, b) => b.askedAt - a.askedAt)
  }

  /** See {@link ErasureProgress.listed}. */
  listedBy(id: string): readonly Consequence[] | undefined {
    const stored = this.#broker.storedErasures.find((each) => each.id === id)
    return stored && detailsOf(stored).progress.listed
  }

  /** Finds what an erasure would take, and changes nothing. */
  async preview(query: ErasureQuery, requester: Requester): Promise<ErasureSearch> {
    const search = new ErasureSearch(this.#broker, wantedBy(query, requester))
    await search.begin()
    await search.searchArchive()
    return search
  }

  /**
   * Begins an erasure, or joins the one that an earlier run of the request has started. Settles at its end, or when the
   * archive or a broker is away. It then goes on by itself.
   * @throws GomqError LIMIT_EXCEEDED, and the errors of {@link ErasureSearch.begin}
   */
  async erase(query: ErasureQuery, requester: Requester, memory: RequestMemory | undefined): Promise<Erasure> {
    const all = this.#broker.storedErasures
    const started = all.find(({ id }) => id === memory?.progress)
    if (started !== undefined) {
      // A tenant has other jobs by now.
      const wanted = wantedBy({ ...query, offsets: detailsOf(started).offsets }, requester)
      return this.#mayGoOn(started) ? this.#resume(started, wanted) : described(started)
    }
    if (all.filter(({ isOpen }) => isOpen).length >= OPEN_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `${OPEN_MAX} erasures are under way, the limit; 'gomqctl topics erasures' says what they wait for`,
      )
    const { filter, offsets, key } = query
    const id = randomBytes(12).toString('hex')
    const search = new ErasureSearch(this.#broker, wantedBy(query, requester))
    const keyHash = key === undefined ? '' : [hashOf(id, key), ...jobHashesOf(key)].join(' ')
    return this.#start({
      id,
      keyHash,
      filter,
      offsets,
      user: requester.user ?? null,
      stage: 'log',
      unreached: [],
      search,
      memory,
    })
  }

  /** Goes on with the oldest erasure that an earlier leader or a failure has left. */
  #check(): void {
    if (this.#broker.state !== 'serving') return this.#leftAtMs.clear()
    if (this.#running.size > 0) return
    const stored = this.#broker.storedErasures
      .filter((each) => this.#isDue(each))
      .sort((a, b) => this.#leftAt(a) - this.#leftAt(b))[0]
    if (stored === undefined) return
    const { id } = stored
    const { filter, offsets } = detailsOf(stored)
    const [keyHash, ...jobHashes] = offsets === undefined ? stored.keyHash.split(' ') : []
    const isKey = offsets === undefined ? (key: string) => hashOf(id, key) === keyHash : undefined
    // The user may manage the filter. What needs further permissions and is still there is named.
    const mayManage = (filters: readonly string[]) => filters.every((own) => commonFilter(filter, own) === own)
    this.#resume(stored, { filter, offsets, isKey, jobHashes: jobHashes.map(Number), mayManage }).catch(
      (error: unknown) =>
        this.#broker.brokerLog.warn(
          { id, reason: errorMessage(error) },
          'an erasure is interrupted; it is tried again',
        ),
    )
  }

  /** A try of an archive that is away takes long. A look at the brokers' scrubs costs nothing. */
  #isDue(stored: StoredErasure): boolean {
    if (!stored.isOpen) return false
    return detailsOf(stored).scrubAt !== undefined || Math.abs(this.#broker.nowMs() - this.#leftAt(stored)) >= RETRY_MS
  }

  /** A request that is sent again does not wait for an archive that has just failed. */
  #mayGoOn(stored: StoredErasure): boolean {
    return this.#isDue(stored) || (stored.isOpen && detailsOf(stored).unreached.length === 0)
  }

  #leftAt({ id }: StoredErasure): number {
    return this.#leftAtMs.get(id) ?? 0
  }

  async #resume(stored: StoredErasure, wanted: Wanted): Promise<Erasure> {
    const { id, keyHash } = stored
    const { progress, ...details } = detailsOf(stored)
    const search = new ErasureSearch(this.#broker, wanted, progress, details.offsets === undefined ? '' : keyHash)
    return this.#running.get(id) ?? this.#start({ ...details, id, keyHash, search, memory: undefined })
  }

  #start(run: Run): Promise<Erasure> {
    const running = this.#run(run).finally(() => {
      this.#running.delete(run.id)
      if (this.#broker.storedErasures.some(({ id, isOpen }) => id === run.id && isOpen))
        this.#leftAtMs.set(run.id, this.#broker.nowMs())
      else this.#leftAtMs.delete(run.id)
    })
    this.#running.set(run.id, running)
    return running
  }

  async #run(run: Run): Promise<Erasure> {
    const { search } = run
    const { archive } = this.#broker
    if (run.stage === 'disks') return this.#scrub(run)
    if (run.offsets === undefined && run.keyHash === '')
      return this.#step(
        { ...run, stage: 'incomplete', unreached: ['the broker was restored before the end of this erasure'] },
        [],
      )
    await search.begin()
    // The search cannot find a key in messages that were never stored.
    if (run.stage === 'log' && run.offsets === undefined)
      await this.#broker.command(({ liveTopics }) => liveTopics.forget((topic) => covers(run.filter, topic)))
    await this.#eraseFound(run)
    if (archive !== undefined) {
      if (run.stage === 'log') await this.#step({ ...run, stage: 'archive' }, [])
      await search.searchArchive()
      await this.#eraseFound({ ...run, stage: 'archive' })
    }
    let [unreached, isAway] = [search.problems, search.isArchiveAway]
    if (archive !== undefined && !isAway) {
      await this.#step({ ...run, stage: 'objects', unreached: namedOf(unreached) }, [])
      const unpurged = await archive.purgeNow().catch((error: unknown) => {
        isAway = true
        return [`the archive could not be written (${errorMessage(error)})`]
      })
      unreached = [...unreached, ...unpurged]
    }
    // A scrub would not wait for an archive that is away, and leave a gap in it.
    if (isAway) return this.#step({ ...run, stage: 'archive', unreached: namedOf(unreached) }, [])
    const last: Run = { ...run, stage: 'disks', keyHash: '', unreached: namedOf(unreached) }
    await this.#step(last, [])
    return this.#scrub(last)
  }

  /** Gets the erased bytes out of the files of all brokers, and ends the erasure. */
  async #scrub(run: Run): Promise<Erasure> {
    const { filter, offsets, user, unreached } = run
    if (run.scrubAt === undefined) await this.#broker.scrub()
    const scrubAt = run.scrubAt ?? this.#broker.scrubs.requestAt
    const unscrubbed = await awaitScrub(this.#broker, scrubAt, run.scrubAt !== undefined)
    if (unscrubbed.length > 0) return this.#step({ ...run, scrubAt, unscrubbed }, [])
    const erasure = await this.#step({ ...run, stage: unreached.length > 0 ? 'incomplete' : 'done', unscrubbed }, [])
    const { messages, copies, stage } = erasure
    const by = { user: printable(user ?? ''), filter: printable(filter) }
    this.#broker.brokerLog.info(
      { ...by, offsets, isByKey: offsets === undefined, messages, copies, stage },
      GROUP_LINES.erased,
    )
    return erasure
  }

  /** Erases what was found, and then the copies that the broker has made of it in the meantime. */
  async #eraseFound(run: Run): Promise<void> {
    const { search } = run
    for (let found = search.takeFound(); found.length > 0; found = search.takeFound()) {
      // The newest go first, because copies are found through their originals: the next run finds the rest.
      for (let end = found.length; end > 0; end -= ERASED_PER_STEP)
        await this.#step(run, found.slice(Math.max(0, end - ERASED_PER_STEP), end))
      // When this has committed, so has every copy and error that was appended while the erasure was pending.
      await this.#broker.command(({ erasing }, nowMs) => erasing.erase([], nowMs))
      await search.findLateCopies()
    }
  }

  /** Erases some messages, and stores how far the erasure is with that. */
  async #step(
    { id, keyHash, search, memory, ...rest }: Run,
    found: ReturnType<ErasureSearch['takeFound']>,
  ): Promise<Erasure> {
    const isOpen = rest.stage !== 'done' && rest.stage !== 'incomplete'
    const details = JSON.stringify({ ...rest, progress: search.progressAfter(found) } satisfies Details)
    const hashes = rest.offsets === undefined || rest.stage === 'disks' ? keyHash : search.clues
    const task: StoredErasure = { kind: 'erasureTask', id, isOpen, keyHash: isOpen ? hashes : '', details }
    if (found.length === 0 && this.#broker.storedErasures.some((known) => known.id === id && known.details === details))
      return described(task)
    await storedChange(
      this.#broker,
      memory,
      (_: undefined) => ({ progress: id }),
      ({ erasing }, nowMs, reply) => erasing.erase(found, nowMs, reply, task),
    )
    return described(task)
  }
}

/** The first places, each once, and how many more there are. */
export function namedOf(places: readonly string[]): string[] {
  const all = [...new Set(places)]
  return all.length > NAMED_MAX ? [...all.slice(0, NAMED_MAX), `${all.length - NAMED_MAX} more places`] : all
}

function wantedBy({ filter, offsets, key }: ErasureQuery, requester: Requester): Wanted {
  const isKey = key === undefined ? undefined : (other: string) => other === key
  return {
    requester,
    filter,
    offsets,
    isKey,
    jobHashes: key === undefined ? [] : jobHashesOf(key),
    mayManage: (filters) => requester.mayManage(filters),
  }
}

/** A key is given as its text, or as its bytes in base64. */
function jobHashesOf(key: string): number[] {
  const bytes = Buffer.from(key, 'base64')
  return (bytes.toString('base64') === key ? [key, bytes] : [key]).map(hashOfMessageKey)
}

function hashOf(salt: string, key: string): string {
  return createHash('sha256').update(salt).update(key).digest('base64')
}

function detailsOf({ details }: StoredErasure): Details {
  return JSON.parse(details) as Details
}

function described(stored: StoredErasure): Erasure {
  const { filter, stage, unreached, unscrubbed = [], progress } = detailsOf(stored)
  const { atMs: askedAt, messages, copies, missing } = progress
  return { id: stored.id, filter, askedAt, stage, messages, copies, missing, unreached: [...unreached, ...unscrubbed] }
}
