import type { HeldMessage } from '@gomq/client/testing'
import { GomqError, groupOfQueue, OUTCOMES } from '@gomq/protocol'
import type { BrokerMachine } from '../broker-machine.js'
import { ClientProcess } from '../clients/client-process.js'
import { Cluster } from '../cluster/cluster.js'
import type { ClusterMachine } from '../cluster/cluster-machine.js'
import { usedBytesOf } from '../faults/disk-usage.js'
import { JobClient } from '../jobs/job-client.js'
import { type Job, JobHistory } from '../jobs/job-history.js'
import type { JobPlan } from '../jobs/job-plan.js'
import type { Run, World } from '../world.js'
import { SlotWorker } from './slot-worker.js'

const KIB = 1024
const RESERVE_BYTES = 2_048 * KIB
const DISK_BYTES = 4 * RESERVE_BYTES

/** Segments that hold a few large results. */
export const FLOOD_BROKER_OPTIONS: World['brokerOptions'] = {
  diskReserveBytes: RESERVE_BYTES,
  segmentBytes: 256 * KIB,
  tailCacheBytes: 256 * KIB,
  snapshotIntervalBytes: DISK_BYTES,
  unsyncedBytesMax: 256 * KIB,
  cleanIntervalMs: 2_000,
}

/** The results of the jobs that run at one time are as large as the disk. */
const [JOBS, SLOTS] = [300, 70]
const RESULT = new Uint8Array(60 * KIB).fill(1)
const CHUNK = new Uint8Array(20 * KIB).fill(1)
/** A string of 10,000 characters as msgpack. */
const CHECKPOINT = Uint8Array.of(0xda, 0x27, 0x10, ...new Uint8Array(10_000).fill(0x61))
const PICTURE = new Uint8Array(16 * KIB)
const PICTURE_EVERY_MS = 40

const MAILS: JobPlan = { group: groupOfQueue('mails'), settings: { maxAttempts: 1, ackTimeoutMs: 20_000 } }
const SAMPLE_MS = 100
/** Virtual time without a finished job after which the operator steps in. */
const PATIENCE_MS = 8_000
/** The same, after which a run has failed. */
const STALL_MS = 60_000

/**
 * Fills small disks with QoS 0 messages, and then also with results, output and checkpoints, while brokers restart.
 * Checks that a removal frees them, or `keep` without an operator.
 */
export class Flood {
  readonly counts = { finished: 0, removals: 0, refusedMs: 0, pictures: 0, freeKiBMin: (DISK_BYTES / KIB) as number }
  readonly #world: World
  readonly #site: BrokerMachine | Cluster
  readonly #machines: readonly (BrokerMachine | ClusterMachine)[]
  readonly #run: Run
  /** Whether `keep` removes the finished jobs. Otherwise the operator does. */
  readonly #hasKeep: boolean
  readonly #queue: JobPlan
  readonly #operator: JobClient
  readonly #mailer: JobClient
  /** Gives the jobs of both queues their ids. */
  readonly #history = new JobHistory(MAILS)
  /** The jobs whose handlers have returned, and those of them whose results the broker has acknowledged. */
  readonly #returned = new Set<string>()
  readonly #acknowledged = new Set<string>()
  readonly #checked = new Set<string>()
  readonly #reported = new Set<string>()
  /** A power failure brings deleted files back, and the next start removes them again. */
  #recoveredMs = 0

  constructor(world: World, site: BrokerMachine | Cluster, run: Run, seed: number) {
    this.#world = world
    this.#site = site
    this.#machines = site instanceof Cluster ? site.machines : [site]
    this.#run = run
    this.#hasKeep = seed % 2 === 0
    const keep = this.#hasKeep && { keep: { done: { count: 5 } } }
    const settings = { maxAttempts: 100, ackTimeoutMs: 20_000, retry: { delaysMs: [50] }, ...keep }
    this.#queue = { group: groupOfQueue('documents'), settings }
    this.#operator = new JobClient('operator', world, this.#queue)
    this.#mailer = new JobClient('mailer', world, MAILS)
  }

  async play(): Promise<void> {
    for (const { disk } of this.#machines) disk.faults.bytesMax = usedBytesOf(disk) + DISK_BYTES
    this.#startCameras()
    while (this.counts.pictures * PICTURE.byteLength < 1.5 * DISK_BYTES) {
      if (!(await this.#takesMail())) return this.#report('QoS 0 stops no other work', 'a job is refused')
      await this.#pass(500)
    }

    const jobs = Array.from({ length: JOBS }, () => this.#newJob())
    if ((await this.#until(this.#operator.add([jobs], false))) !== 'ok')
      return this.#report('QoS 0 stops no other work', 'the backlog is refused')
    for (const name of ['w1', 'w2']) {
      const worker: SlotWorker = new SlotWorker(name, this.#world, this.#queue, SLOTS, (id, held) =>
        this.#handle(worker, id, held),
      )
    }
    await this.#workOff()
    if (!this.#hasKeep) await this.#removeDone()
    const untilMs = this.#world.clock.nowMs() + STALL_MS
    while (!(await this.#takesMail()) && this.#world.clock.nowMs() < untilMs) await this.#pass(500)
    if (this.#world.clock.nowMs() >= untilMs) this.#report('a full disk has a way out', 'new jobs are still refused')
    const site = this.#site
    if (site instanceof Cluster && !(await this.#pass(STALL_MS, () => site.isWell)))
      this.#report('a full disk has a way out', 'a follower is not in sync again')
    this.counts.finished = this.#acknowledged.size
  }

  /** One group finishes its pictures at once. The other has no worker. */
  #startCameras(): void {
    const world = this.#world
    const [viewer, camera] = ['viewer', 'camera'].map((name) => new ClientProcess(name, name, world, () => undefined))
    const ignore = { resolve: () => undefined, reject: () => undefined }
    const join = (group: string, handleReadable: () => void) => {
      const request = { group, settings: { filters: [`${group}/#`] }, from: { kind: 'new' } } as const
      const limits = { heldMax: 100, bytesMax: 1_000_000 }
      return viewer!.session.join({ ...request, ...limits }, { handleReadable }, ignore, viewer!.nowMs())
    }
    join('yard', () => undefined)
    const watching = join('door', () => viewer!.schedule(0, watch))
    const watch = () => {
      for (let held: HeldMessage | undefined; (held = watching.advance(viewer!.nowMs()));)
        watching.settle(held, OUTCOMES.done)
      viewer!.flush()
    }
    watching.handleReaders(10)
    const shoot = () => {
      const topic = `${world.random.pick(['door', 'yard'])}/${this.counts.pictures++ % 3}`
      const times = { timestampMs: camera!.nowMs(), timestampDeltaMs: 0, timeoutMs: 1_000, ttlMs: 0 }
      const picture = { topic, attributes: 0, key: null, value: PICTURE, headers: null, ...times }
      camera!.session.publish(picture, ignore, camera!.nowMs())
      camera!.flush()
      camera!.schedule(PICTURE_EVERY_MS, shoot)
    }
    camera!.schedule(1_000, shoot)
  }

  /** A job may save and write. Then it ends in the same moment as all others that run. */
  async #handle(worker: SlotWorker, id: string, held: HeldMessage): Promise<void> {
    const { random, clock } = this.#world
    if (this.#returned.has(id)) this.#report('no job runs twice', `${id} starts again, although its worker lives`)
    const update = { value: null, delay: null, priority: null, checkpoint: CHECKPOINT }
    if (random.chance(0.3)) await worker.ask(id, held, { action: 'update', update })
    if (random.chance(0.3)) await worker.ask(id, held, { action: 'write', output: { sequence: 0, chunks: [CHUNK] } })
    await worker.client.sleep(1_000 - (clock.nowMs() % 1_000))
    this.#returned.add(id)
    const result = { value: RESULT, code: null, error: null }
    const settlement = held.dispatch.membership.settle(held, OUTCOMES.done, result)
    settlement?.onFinished((answer) => answer(held.offset) === null && this.#acknowledged.add(id))
  }

  /** Waits for all results. The leader restarts whenever some wait for space, three times in all. */
  async #workOff(): Promise<void> {
    const acknowledged = this.#acknowledged
    for (let [restarts, stalledMs] = [0, 0]; acknowledged.size < JOBS;) {
      const count = acknowledged.size
      const hasMoved = await this.#pass(this.#world.random.below(PATIENCE_MS), () => acknowledged.size > count + SLOTS)
      stalledMs = acknowledged.size > count ? 0 : stalledMs + PATIENCE_MS / 2
      if (stalledMs > STALL_MS)
        return this.#report(
          'a full disk has a way out',
          `${JOBS - count} jobs wait, with ${this.#freeBytes} bytes free`,
        )
      if (this.#returned.size > acknowledged.size && restarts++ < 3) await this.#restart()
      else if (!hasMoved && !this.#hasKeep && this.#isRefusing) await this.#removeDone()
    }
  }

  async #restart(): Promise<void> {
    const [site, { random, faults }] = [this.#site, this.#world]
    const [before, how] = [site.serving, random.pick(['stop', 'kill', 'crash'] as const)]
    const machine = site instanceof Cluster ? site.leader : site
    machine?.[how](150)
    faults.add(how)
    this.#recoveredMs = this.#world.clock.nowMs() + 1_000
    if (!(await this.#pass(STALL_MS, () => (site.serving ?? before) !== before)))
      this.#report('service resumes', `no broker serves after a ${how}`)
  }

  /** The operator reads the acknowledged results, and removes their jobs. */
  async #removeDone(): Promise<void> {
    for (const id of this.#acknowledged.difference(this.#checked)) {
      const answer = await this.#until(this.#operator.askJob('result', id))
      if (answer === undefined || (answer instanceof GomqError && answer.retriable)) return
      const bytes = answer instanceof GomqError ? answer.code : answer.jobs[0]?.result?.byteLength
      if (bytes !== RESULT.byteLength) this.#report('nothing acknowledged is lost', `the result of ${id} is ${bytes}`)
      const removal = await this.#until(this.#operator.askQueue('remove', id))
      if (removal instanceof GomqError) this.#report('a removal answers', `${removal.code}: ${removal.message}`)
      this.#checked.add(id)
    }
    this.counts.removals++
  }

  #newJob(): Job {
    return this.#history.add({ traits: {}, key: undefined, after: [], dueMs: 0 })
  }

  async #takesMail(): Promise<boolean> {
    return (await this.#until(this.#mailer.add([[this.#newJob()]], false))) === 'ok'
  }

  async #until<T>(promise: Promise<T>): Promise<T | undefined> {
    let result: { value: T } | undefined
    void promise.then((value) => (result = { value }))
    if (!(await this.#pass(STALL_MS, () => result !== undefined))) this.#report('service resumes', 'a call hangs')
    return result?.value
  }

  /** Like {@link Run}, and checks the disks meanwhile. */
  async #pass(durationMs: number, isDone = () => false): Promise<boolean> {
    const { counts } = this
    for (let leftMs = durationMs; leftMs > 0 && !isDone(); leftMs -= SAMPLE_MS) {
      const fromMs = this.#world.clock.nowMs()
      await this.#run(Math.min(leftMs, SAMPLE_MS), isDone)
      if (this.#isRefusing) counts.refusedMs += this.#world.clock.nowMs() - fromMs
      if (fromMs < this.#recoveredMs) continue
      counts.freeKiBMin = Math.min(counts.freeKiBMin, Math.floor(this.#freeBytes / KIB))
      if (this.#freeBytes < RESERVE_BYTES / 4)
        this.#report('the cleaner keeps its space', `the leader's disk has ${this.#freeBytes} bytes free`)
    }
    return isDone()
  }

  /** Of the leader's disk. A follower that cleans later may run lower, and then stops copying until it has space. */
  get #freeBytes(): number {
    const leader = this.#site instanceof Cluster ? this.#site.leader : this.#site
    return leader?.disk.freeBytes() ?? DISK_BYTES
  }

  get #isRefusing(): boolean {
    return this.#site.serving?.stats['isDiskLow'] === 1
  }

  /** Reports each invariant once. */
  #report(invariant: string, detail: string): void {
    if (!this.#reported.has(invariant)) this.#world.report(invariant, detail)
    this.#reported.add(invariant)
  }
}
