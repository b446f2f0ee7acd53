import type { HeldMessage, Membership, TransactedMessage } from '@gomq/client/testing'
import {
  DeliveredRecords,
  decodeUtf8,
  type GomqError,
  type GroupSettingsPart,
  groupOfQueue,
  isJobsFull,
  jobTopicOf,
  OUTCOMES,
  PacketType,
  tenantLevelOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { messageBatch } from '../../src/clients/message-batch.js'
import type { DistantBroker, DistantClient } from './distant-broker.js'

/** What the jobs of a backlog do. In each step a job writes, and then waits for a new child. At the end it writes. */
export interface BacklogPlan {
  readonly jobs: number
  readonly steps: number
  /** Number of chunks in each step. */
  readonly chunks: number
  readonly concurrency: number
  /** The longest time that a child takes. */
  readonly childMs: number
  /** `tool`: a plain job of another queue. `own`: a job of the same queue and kind that writes. */
  readonly child: 'tool' | 'own'
  /** `commit`: one transaction adds the child and suspends the job. `calls`: two do. */
  readonly suspends: 'commit' | 'calls'
  readonly saves: boolean
  /** Number of keys that the jobs share; 0: they have none. */
  readonly keys: number
  readonly hasTenants: boolean
  /** Gives the jobs `unique` names of this length, so that few of them fill the table. */
  readonly nameLength?: number
}

interface Job {
  readonly id: string
  readonly group: string
  readonly key: string | undefined
  stepsLeft: number
}

const [TURNS, TOOLS] = [groupOfQueue('turns'), groupOfQueue('tools')]
/** The number 1 as msgpack. */
const VALUE = Uint8Array.of(1)
const CHUNKS_PER_WRITE = 100

/** A program with a backlog of jobs. Its handlers fail only of refusals, and report them as a released worker does. */
export class Backlog {
  /** The jobs that the broker has accepted, and that are not done. */
  readonly open: Set<string> = new Set()
  /** The jobs that were dispatched with an attempt above 1. */
  readonly retried: Set<string> = new Set()
  /** The codes of the refusals that handlers have met. */
  readonly refusals: Set<string> = new Set()
  readonly #site: DistantBroker
  readonly #client: DistantClient
  readonly #plan: BacklogPlan
  readonly #jobs = new Map<string, Job>()
  readonly #byOffset = new Map<number, Job>()
  #isNearlyFull = false

  constructor(site: DistantBroker, client: DistantClient, plan: BacklogPlan) {
    this.#site = site
    this.#client = client
    this.#plan = plan
    client.onPacket = (packet) => {
      if (packet.type !== PacketType.DISPATCH) return
      this.#isNearlyFull ||= packet.isNearlyFull === true
      const records = DeliveredRecords.ofPacket(packet, crc32)
      for (let i = 0; i < records.count; i++)
        this.#byOffset.set(records.offsetAt(i), this.#jobs.get(decodeUtf8(records.record(i).value))!)
    }
  }

  /** Adds the jobs, until the broker refuses some. */
  async fill(): Promise<void> {
    const { jobs, steps, keys } = this.#plan
    const keyOf = () => (keys > 0 ? `k${this.#site.random.below(keys)}` : undefined)
    // A full broker creates no queue.
    await this.#transact([this.#newJob(TOOLS, 0)], [])
    for (let count = 0; count < jobs; count += 20) {
      const some = Array.from({ length: 20 }, () => this.#newJob(TURNS, steps, keyOf()))
      if (await this.#transact(some, []).catch(() => true)) return
    }
  }

  /** Starts a worker for each queue. */
  work(): void {
    for (const group of [TURNS, TOOLS]) void this.#work(group)
  }

  async #work(group: string): Promise<void> {
    const [client, { clock }, { concurrency }] = [this.#client, this.#site, this.#plan]
    const settings = this.#settingsOf(group)
    const request = { group, settings, from: { kind: 'new' }, heldMax: 2 * concurrency, bytesMax: 65_536 } as const
    const starting = new Set<HeldMessage>()
    let [running, wake]: [number, () => void] = [0, () => undefined]
    const membership = await client.call<Membership>((waiter, nowMs) =>
      client.session.join({ ...request, consumer: 'worker' }, { handleReadable: () => wake() }, waiter, nowMs),
    )
    for (; ; await new Promise<void>((resolve) => (wake = resolve))) {
      while (running + starting.size < concurrency) {
        const held = membership.take(clock.nowMs())
        if (held === undefined) break
        starting.add(held)
      }
      for (const held of starting) {
        const answer = membership.begin(held, clock.nowMs())
        if (answer === 'later') held.onAnswer = () => wake()
        else starting.delete(held)
        if (answer === 'later' || answer === 'never') continue
        client.flush()
        running++
        void this.#attempt(held).then(() => {
          running--
          wake()
        })
      }
      membership.handleReaders(concurrency - running - starting.size)
      client.flush()
    }
  }

  async #attempt(held: HeldMessage): Promise<void> {
    const [job, { membership, attempt }] = [this.#byOffset.get(held.offset)!, held.dispatch]
    held.deadlineMs = Number.POSITIVE_INFINITY
    if (attempt > 1) this.retried.add(job.id)
    try {
      await this.#handle(job, held)
    } catch (error) {
      const { code } = error as GomqError
      this.refusals.add(code)
      const facts = { details: { code, causes: null, stack: null }, lacksRoom: isJobsFull(error) || undefined }
      membership.settle(held, { kind: 'retry', delayMs: null, reason: 'refused', ...facts })
    }
  }

  async #handle(job: Job, held: HeldMessage): Promise<void> {
    const [{ clock, random }, plan, { membership, number }] = [this.#site, this.#plan, held.dispatch]
    const holder = { member: membership.memberId, dispatchId: number }
    const request = {
      type: PacketType.QUEUEREQ,
      group: job.group,
      id: job.id,
      selection: null,
      settings: null,
    } as const
    const ask = (fields: { action: 'write' | 'update' } & Record<string, unknown>) =>
      this.#client.call((waiter, nowMs) =>
        this.#client.session.request({ ...request, holder, ...fields }, waiter, nowMs),
      )
    await clock.sleep(job.group === TOOLS ? random.below(plan.childMs) : 5)
    for (let sequence = 0; job.group === TURNS && sequence < plan.chunks; sequence += CHUNKS_PER_WRITE)
      await ask({ action: 'write', output: { sequence, chunks: Array(CHUNKS_PER_WRITE).fill(VALUE) } })
    if (job.stepsLeft === 0) {
      membership.settle(held, OUTCOMES.done)?.onFinished(() => this.open.delete(job.id))
      return
    }
    const child = this.#newJob(plan.child === 'own' ? TURNS : TOOLS, 0)
    if (plan.suspends === 'calls') await this.#transact([child], [], held)
    const checkpoint = plan.saves ? VALUE : null
    const suspension = { after: [child.id], borrowed: [], onChildFailure: null, checkpoint, exclusive: false }
    const suspended = { ...membership.transacted(held), suspension }
    await this.#transact(plan.suspends === 'calls' ? [] : [child], [suspended], held)
    job.stepsLeft--
  }

  /** @param by  the message whose handler calls */
  async #transact(added: readonly Job[], done: readonly TransactedMessage[], by?: HeldMessage): Promise<undefined> {
    const [{ clock, random }, { nameLength }] = [this.#site, this.#plan]
    const batches = added.map(({ id, group, key }) => {
      const tenant = this.#plan.hasTenants && group === TURNS ? random.pick(['acme', 'globex']) : undefined
      return messageBatch({ clock, crc32 }, jobTopicOf(group, { tenant }), [id], key ? { keys: [key] } : {})
    })
    const jobs = added.map(({ id, group }) => ({
      ...{ group, ids: [id], after: null, keepMs: 0 },
      names: nameLength && group === TURNS ? [id.padEnd(nameLength, 'x')] : null,
      settings: this.#settingsOf(group),
    }))
    // A client knows which handler calls only after it has heard that the broker is nearly full.
    const running =
      by && this.#isNearlyFull ? { group: by.dispatch.membership.request.group, offsets: [by.offset] } : null
    const followUp = running ? { ...running, handlePromoted: () => undefined } : undefined
    const options = { jobs: jobs.length > 0 ? jobs : undefined, followUp }
    await this.#client.call((waiter, nowMs) => this.#client.session.transact(batches, done, waiter, nowMs, options))
    for (const { id } of added) this.open.add(id)
  }

  #newJob(group: string, stepsLeft: number, key?: string): Job {
    const job = { id: String(this.#jobs.size + 1).padStart(24, '0'), group, key, stepsLeft }
    this.#jobs.set(job.id, job)
    return job
  }

  #settingsOf(group: string): GroupSettingsPart {
    const hasTenants = this.#plan.hasTenants && group === TURNS
    return { maxAttempts: 3, ...(hasTenants && { tenants: { by: { topicLevel: tenantLevelOf(group) } } }) }
  }
}
