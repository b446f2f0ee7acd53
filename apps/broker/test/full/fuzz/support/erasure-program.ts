import { VirtualClock } from '@gomq/cluster/testing'
import { GomqError } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { Archiver } from '@gomq/storage/archive'
import { SimDisk } from '@gomq/storage/testing'
import { expect } from 'vitest'
import { BucketConnection } from '../../../harness/bucket-connection.js'
import { restoredDisk } from '../../../harness/restored-disk.js'
import { VirtualBroker } from '../../../harness/virtual-broker.js'
import { factsOf, GROUP, LETTERS, QUEUE, TOPICS, WORK } from './broker-facts.js'
import { COMPACTED, ErasureModel, type Fact, keyOf, markOf, type Sent } from './erasure-model.js'

const STEPS = 45
const PERSONS = 5
const INTERVAL_MS = 500
const LIMITS = { objectBytes: 1500, joinedBytes: 6000, upkeepMs: 2000, checkMs: 3000, baseMs: 5000, baseBytes: 20_000 }

/** How often each kind of event has happened. */
export type Counts = Record<string, number>

/** What a broker showed when its log ended at `offset`. */
interface Moment {
  readonly logId: string
  readonly offset: number
  readonly timeMs: number
  readonly facts: readonly Fact[]
}

/** A random history of brokers at one address, which is checked against an {@link ErasureModel} as it goes. */
export class ErasureProgram {
  /** What was done, for the report of a failure. */
  readonly trace: string[] = []
  readonly #counts: Counts
  readonly #random: SeededRandom
  /** For the product, whose use of it must not change the steps. */
  readonly #chance: SeededRandom
  readonly #clock = new VirtualClock(1_800_000_000_000)
  readonly #model = new ErasureModel()
  readonly #objects = new Map<string, Uint8Array>()
  readonly #keepMs: number | undefined
  #moments: Moment[] = []
  /** For each log, how far its broker has said that a restore gets. */
  readonly #archivedTo = new Map<string, number>()
  #disk: SimDisk
  #connection!: BucketConnection
  #broker!: VirtualBroker

  constructor(seed: number, counts: Counts) {
    this.#counts = counts
    this.#random = new SeededRandom(seed)
    this.#chance = new SeededRandom(-seed)
    this.#keepMs = this.#random.pick([undefined, 8000, 20_000])
    this.#disk = new SimDisk(this.#chance)
  }

  async run(): Promise<void> {
    const steps: [weight: number, step: () => Promise<unknown>][] = [
      [10, () => this.#publish()],
      [2, () => this.#publishBatch()],
      [6, () => this.#addJob()],
      [7, () => this.#work()],
      [7, () => this.#pass()],
      [2, () => this.#eraseKey()],
      [2, () => this.#eraseOffsets()],
      [2, () => this.#checkSomeMoment()],
      [1, () => this.#scrub()],
      [1, () => this.#restart()],
      [1, () => this.#goOnFromRestore()],
    ]
    const choices = steps.flatMap(([weight, step]) => Array.from({ length: weight }, () => step))
    await this.#start()
    try {
      await this.#setUp()
      for (let i = 0; i < STEPS; i++) {
        await this.#random.pick(choices)()
        if (this.#random.chance(0.25)) await this.#look()
      }
      await this.#checkEnd()
      for (let i = 0; i < 2; i++) await this.#checkSomeMoment()
    } finally {
      await this.#broker.crash()
    }
  }

  async #start(): Promise<void> {
    const store = (this.#connection = new BucketConnection(this.#objects, (event) => this.#count(event)))
    this.#broker = await VirtualBroker.open({
      ...{ disk: this.#disk, clock: this.#clock, random: this.#chance },
      archive: (parts) =>
        new Archiver({ ...parts, store, intervalMs: INTERVAL_MS, keepMs: this.#keepMs, limits: LIMITS }),
    })
  }

  async #setUp(): Promise<void> {
    const retry = { delaysMs: [1000] }
    await this.#broker.call('setGroup', { name: GROUP, filters: [WORK], deadLetterTopic: LETTERS, retry })
    await this.#broker.call('setGroup', { name: QUEUE, retry })
    for (const policy of [
      { filter: 't/short', maxCount: 2 },
      { filter: 't/aged', maxAgeMs: 3000 },
      { filter: COMPACTED, isCompacted: true, tombstoneMs: 2000 },
      { filter: WORK, isAckedRemoved: true },
    ])
      await this.#broker.call('setPolicy', policy)
  }

  /** Notes a new message. Returns it with the fields of its request. */
  #compose(place: string, isDelayed: boolean, hasDedupeId: boolean) {
    const key = this.#random.chance(0.85) ? keyOf(this.#random.below(PERSONS)) : undefined
    const sent = this.#model.add({ place, key, isDelayed, hasDedupeId })
    const isTombstone = place === COMPACTED && key !== undefined && this.#random.chance(0.2)
    const fields = {
      body: isTombstone ? '' : markOf(sent, 'value').padEnd(this.#random.below(300), '.'),
      headers: { mark: markOf(sent, 'header') },
      ...(key !== undefined && { key }),
      ...(isDelayed && { delayMs: this.#random.pick([300, 2000, 9000]) }),
      ...(hasDedupeId && { dedupeId: markOf(sent, 'id') }),
    }
    return { sent, fields }
  }

  async #publish(): Promise<void> {
    const random = this.#random
    const topic = random.pick(TOPICS)
    const { sent, fields } = this.#compose(topic, topic !== COMPACTED && random.chance(0.25), random.chance(0.3))
    const retain = fields.body !== '' && random.chance(0.3)
    sent.offsets.push((await this.#broker.publish({ topic, retain, ...fields })).offset)
    this.#note('publish', { ...sent, retain })
  }

  async #publishBatch(): Promise<void> {
    const topic = this.#random.pick(TOPICS)
    const all = Array.from({ length: 2 + this.#random.below(3) }, () => this.#compose(topic, false, false))
    const { offset } = await this.#broker.publish({ topic, messages: all.map(({ fields }) => fields) })
    for (const [i, { sent }] of all.entries()) sent.offsets.push(offset + i)
    this.#note('batch', ...all.map(({ sent }) => sent))
  }

  async #addJob(): Promise<void> {
    const random = this.#random
    const { sent, fields } = this.#compose(random.pick([WORK, QUEUE]), random.chance(0.2), random.chance(0.2))
    const isNamed = !sent.hasDedupeId && random.chance(0.6)
    const isBrief = random.chance(0.3)
    const { id } = await this.#broker.call('addJob', {
      ...fields,
      ...(sent.place === WORK ? { group: GROUP, topic: WORK } : { group: QUEUE }),
      ...(isNamed && { unique: markOf(sent, 'name') }),
      ...(isBrief && { keepMs: 3000 }),
    })
    sent.jobId = id
    sent.offsets.push((await this.#broker.call('getJob', { id })).offset)
    this.#note('job', sent)
  }

  async #work(): Promise<void> {
    const name = this.#random.pick([GROUP, QUEUE])
    for (const { receipt, headers, offset } of (await this.#broker.call('takeMessages', { name, max: 2 })).items) {
      const sent = this.#model.markedIn(JSON.stringify(headers))
      expect(this.#model.isErased(sent), `the erased message ${sent.number} is delivered`).toBe(false)
      if (!sent.offsets.includes(offset)) sent.offsets.push(offset)
      const outcome = this.#random.pick(['done', 'done', 'retry', 'dead'])
      const text = outcome === 'done' ? { result: markOf(sent, 'result') } : { reason: markOf(sent, 'error') }
      sent.hasFailed ||= outcome !== 'done'
      await this.#broker.call('settleMessages', { items: [{ receipt, outcome, ...text }] })
      this.#note(`work: ${outcome}`, sent.number, offset)
    }
  }

  #pass(): Promise<void> {
    const ms = this.#random.pick([100, 600, 2000, 6000])
    this.#note('pass', ms)
    return this.#broker.pass(ms)
  }

  async #scrub(): Promise<void> {
    this.#note('scrub')
    await this.#broker.call('startScrub', {})
    while (!(await this.#broker.call('getScrub', {})).isDone) await this.#broker.pass(20)
  }

  async #restart(): Promise<void> {
    const isCrash = this.#random.chance(0.6)
    this.#note(isCrash ? 'crash' : 'restart')
    if (isCrash) {
      // It ends the archive's work in the middle.
      this.#connection.writesLeft = this.#random.below(6)
      await this.#broker.pass(LIMITS.upkeepMs)
    }
    await (isCrash ? this.#broker.crash() : this.#broker.stop())
    await this.#start()
  }

  async #eraseKey(): Promise<void> {
    const [filter, key] = [this.#random.pick(['t/#', 't/#', QUEUE, ...TOPICS]), keyOf(this.#random.below(PERSONS))]
    const archived = [...this.#objects.values()].map(textOf).join()
    await this.#erase({ filter, key })
    const left = [...this.#objects.values()].map(textOf).join()
    this.#model.eraseKey(filter, key, (sent) => [archived, left].every((all) => all.includes(markOf(sent, 'value'))))
    await this.#look()
  }

  async #eraseOffsets(): Promise<void> {
    const filter = this.#random.pick(['t/#', 't/#', QUEUE])
    const known = this.#model.sent.filter((sent) => (sent.place === QUEUE) === (filter === QUEUE))
    const left = known.filter((sent) => !this.#model.isErased(sent))
    if (left.length === 0) return
    const some = new Set(Array.from({ length: 1 + this.#random.below(3) }, () => this.#random.pick(left)))
    const offsets = [...some].map(({ offsets }) => this.#random.pick(offsets))
    const missing = await this.#erase({ filter, offsets })
    for (const offset of offsets) this.#model.eraseOffset(offset, missing.includes(offset))
    await this.#look()
  }

  /** Erases until the broker reports success. Returns the offsets that it calls missing. */
  async #erase(query: object): Promise<readonly number[]> {
    this.#note('key' in query ? 'erase a key' : 'erase offsets', query)
    const ask = (more = {}) => this.#broker.call('eraseMessages', query, more).catch((error: GomqError) => error)
    const newest = async () => (await this.#broker.call('listErasures', {})).items[0]!
    const isCut = this.#random.chance(0.25)
    if (isCut) this.#connection.writesLeft = this.#random.below(8)
    let answer = await ask()
    if (isCut) {
      await this.#broker.crash()
      await this.#start()
      if (answer instanceof GomqError && answer.message.includes('the broker keeps trying')) {
        this.#note('go on with an erasure')
        answer = await ask({ memory: { progress: (await newest()).id } })
      }
    }
    const { missing } = await newest()
    while (answer instanceof GomqError && answer.code === 'ERASURE_INCOMPLETE') {
      // The batches that two logs had in common can be gone. The operator then removes the old log, and erases again.
      this.#removeLog(/the log (\S+) in memory may have messages/.exec(answer.message)?.[1] ?? answer.message)
      answer = await ask()
    }
    if (answer instanceof Error) throw answer
    this.trace.push(`  ${JSON.stringify(answer)}`)
    return missing
  }

  #removeLog(logId: string): void {
    this.#note('remove a log', logId)
    const keys = [...this.#objects.keys()].filter((key) => key.startsWith(`${logId}/`))
    expect(keys, `an erasure could not reach ${logId}`).not.toEqual([])
    for (const key of keys) this.#objects.delete(key)
    this.#moments = this.#moments.filter((moment) => moment.logId !== logId)
  }

  /** Notes what the broker shows now, and checks that nothing erased is left. */
  async #look(): Promise<Moment> {
    const { broker } = this.#broker
    const facts = await this.#factsOf(this.#broker)
    const { logId, archivedTo, error } = broker.archive!.progress
    expect(error).toBeUndefined()
    const moment = { logId: logId!, offset: broker.highWatermark, timeMs: this.#clock.nowMs(), facts }
    // The history of a new log begins with its first base.
    if (archivedTo !== undefined) {
      this.#archivedTo.set(logId!, archivedTo)
      this.#moments.push(moment)
    }
    this.#checkBytes([...filesOf(this.#disk), ...this.#objects])
    // So the next batch has a later time than this moment.
    await this.#broker.pass(1)
    return moment
  }

  async #factsOf(broker: VirtualBroker): Promise<Fact[]> {
    const facts = await factsOf(broker, this.#model)
    const erased = facts.filter(({ about }) => this.#model.isErased(about)).map(({ text }) => text)
    expect(erased, 'what the broker shows of erased messages').toEqual([])
    return facts
  }

  /** The rule: no erased byte is left in any file or object. */
  #checkBytes(files: readonly (readonly [string, Uint8Array])[]): void {
    const left = files.flatMap(([name, bytes]) => this.#model.erasedIn(textOf(bytes)).map((mark) => `${mark} ${name}`))
    expect(left, 'erased bytes').toEqual([])
  }

  /** The moments that the archive must be able to restore. */
  get #promised(): Moment[] {
    const keptFromMs = this.#clock.nowMs() - (this.#keepMs ?? Number.POSITIVE_INFINITY)
    const { logId: written } = this.#broker.broker.archive!.progress
    const lastMs = new Map(this.#moments.map(({ logId, timeMs }) => [logId, timeMs]))
    // Only the broker that writes a log removes its old objects. Its last step may have taken long.
    const isKept = ({ logId, timeMs }: Moment) =>
      timeMs >= keptFromMs || (logId !== written && timeMs >= lastMs.get(logId)! - this.#keepMs! / 2)
    return this.#moments.filter((moment) => moment.offset <= this.#archivedTo.get(moment.logId)! && isKept(moment))
  }

  async #checkSomeMoment(): Promise<void> {
    if (this.#promised.length === 0) return
    const moment = this.#random.pick(this.#promised)
    await this.#check(moment, this.#random.chance(0.5) ? { offset: moment.offset } : { timeMs: moment.timeMs + 1 })
  }

  async #checkEnd(): Promise<void> {
    const moment = await this.#look()
    await this.#broker.stop()
    await this.#check(moment, {})
  }

  /** The rule: a restore equals the broker at that moment, less what was erased. */
  async #check(moment: Moment, to: object): Promise<void> {
    this.#note(Object.keys(to).length === 0 ? 'restore the end' : 'restore a moment', moment.logId, moment.offset, to)
    const model = this.#model
    const disk = await this.#restore(moment.logId, to)
    this.#checkBytes(filesOf(disk))
    const restored = await VirtualBroker.open({ disk, clock: new VirtualClock(moment.timeMs), random: this.#chance })
    try {
      expect(model.lessErased(await this.#factsOf(restored))).toEqual(model.lessErased(moment.facts))
      const isKept = (fact: Fact) => model.lessErased([fact]).length > 0
      for (const sent of new Set(moment.facts.filter(isKept).map(({ about }) => about))) await checkId(restored, sent)
    } finally {
      await restored.crash()
    }
  }

  /** The machine is lost. Another one goes on from a moment of any log, and writes to the same address. */
  async #goOnFromRestore(): Promise<void> {
    const promised = this.#promised
    if (promised.length === 0) return
    const { logId, offset } = this.#random.chance(0.5) ? promised.at(-1)! : this.#random.pick(promised)
    this.#note('go on from a restore', logId, offset)
    await this.#broker.crash()
    this.#disk = await this.#restore(logId, { offset })
    await this.#start()
  }

  #restore(logId: string, to: object): Promise<SimDisk> {
    return restoredDisk({ store: this.#connection, logId, to, nowMs: this.#clock.nowMs(), random: this.#chance })
  }

  #count(event: string): void {
    this.#counts[event] = (this.#counts[event] ?? 0) + 1
  }

  #note(event: string, ...details: unknown[]): void {
    this.#count(event)
    this.trace.push(`${this.#broker.broker.highWatermark}: ${event} ${JSON.stringify(details)}`)
  }
}

/** Checks that the broker knows the `dedupeId` of a message. */
async function checkId(broker: VirtualBroker, sent: Sent): Promise<void> {
  if (!sent.hasDedupeId || sent.place === QUEUE) return
  const answer = await broker.publish({ topic: sent.place, body: 'again', dedupeId: markOf(sent, 'id') })
  expect(answer, `the id of message ${sent.number}`).toMatchObject({ isDuplicate: true })
}

function filesOf(disk: SimDisk, folders = ['data', 'data/log', 'data/snapshots']): [string, Uint8Array][] {
  const read = (path: string): [string, Uint8Array][] =>
    /\/staging\.[^/]+$/.test(path) ? filesOf(disk, [path]) : [[path, disk.bytesOf(path)]]
  return folders.flatMap((folder) => disk.list(folder).flatMap((name) => read(`${folder}/${name}`)))
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1')
}
