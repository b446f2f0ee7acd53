import type { HeldMessage, Membership } from '@gomq/client/testing'
import {
  DeliveredRecords,
  decodeUtf8,
  GomqError,
  groupOfQueue,
  isJobsFull,
  jobTopicOf,
  OUTCOMES,
  type Packet,
  PacketType,
} from '@gomq/protocol'
import { messageBatch } from '../clients/message-batch.js'
import { JobClient } from '../jobs/job-client.js'
import { jobIdIn } from '../jobs/job-value.js'
import type { World } from '../world.js'
import type { Orders } from './orders.js'
import { ORDERS, type ShortagePlan } from './shortage-plan.js'

const APPROVALS = groupOfQueue('approvals')
/** The number 1 as msgpack. */
const SMALL = Uint8Array.of(1)
/** The results of all running jobs together are far below what a full disk lends. */
const LARGE = new Uint8Array(40_000).fill(1)

/** A worker whose handlers do what the role of their job says. They fail only if the broker refuses a call. */
export class ShortageWorker {
  readonly #client: JobClient
  readonly #world: World
  readonly #plan: ShortagePlan
  readonly #orders: Orders
  readonly #idsByOffset = new Map<number, string>()
  /** The jobs that wait for the permission to begin. */
  readonly #starting = new Set<HeldMessage>()
  #running = 0
  #isNearlyFull = false
  #membership: Membership | undefined

  constructor(name: string, world: World, plan: ShortagePlan, orders: Orders) {
    this.#client = new JobClient(name, world, ORDERS)
    this.#world = world
    this.#plan = plan
    this.#orders = orders
    this.#client.process.onPacket = (_, packet) => this.#hear(packet)
    this.#join()
  }

  #hear(packet: Packet): void {
    if (packet.type !== PacketType.DISPATCH) return
    this.#isNearlyFull ||= packet.isNearlyFull === true
    const records = DeliveredRecords.ofPacket(packet, this.#world.crc32)
    for (let i = 0; i < records.count; i++)
      this.#idsByOffset.set(records.offsetAt(i), jobIdIn(decodeUtf8(records.record(i).value))!)
  }

  #join(): void {
    const { process } = this.#client
    const heldMax = 4 * this.#plan.concurrency
    const request = { ...ORDERS, from: { kind: 'new' }, heldMax, bytesMax: 65_536, consumer: 'worker' } as const
    const workSoon = () => process.schedule(0, () => this.#work())
    const waiter = {
      resolve: () => {
        this.#membership = membership
        workSoon()
      },
      reject: () => process.schedule(100, () => this.#join()),
    }
    this.#membership = undefined
    const membership = process.session.join(request, { handleReadable: workSoon }, waiter, process.nowMs())
    process.flush()
  }

  #work(): void {
    const { process } = this.#client
    const membership = this.#membership
    if (membership === undefined) return
    if (membership.isOver) return this.#join()
    const slots = () => this.#plan.concurrency - this.#running - this.#starting.size
    while (slots() > 0) {
      const held = membership.take(process.nowMs())
      if (held === undefined) break
      this.#starting.add(held)
    }
    for (const held of this.#starting) {
      const answer = held.dispatch.membership.begin(held, process.nowMs())
      if (answer === 'later') held.onAnswer = () => process.schedule(0, () => this.#work())
      else this.#starting.delete(held)
      if (answer === 'never') process.schedule(0, () => this.#work())
      else if (answer !== 'later') void this.#attempt(held)
    }
    membership.handleReaders(slots())
    process.flush()
  }

  async #attempt(held: HeldMessage): Promise<void> {
    held.deadlineMs = Number.POSITIVE_INFINITY
    this.#running++
    await this.#client.sleep(this.#world.random.below(3))
    try {
      await this.#handle(this.#idsByOffset.get(held.offset)!, held)
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      const { code } = error
      this.#world.trace.add(this.#client.process.name, `a handler fails with ${code}`)
      const lacksRoom = code === 'DISK_FULL' || isJobsFull(error) || undefined
      const details = { code, causes: null, stack: null }
      held.dispatch.membership.settle(held, { kind: 'retry', delayMs: null, reason: code, details, lacksRoom })
    }
    this.#running--
    this.#work()
  }

  async #handle(id: string, held: HeldMessage): Promise<void> {
    const role = this.#orders.roleOf(id)
    if (role === 'draft') return this.#draft(id, held)
    if (role === 'stream') await this.#write(id, held, [LARGE])
    if (role === 'book') await this.#readPages(id)
    const value = role === 'report' || role === 'page' ? LARGE : SMALL
    held.dispatch.membership.settle(held, OUTCOMES.done, { value, code: null, error: null })
    this.#orders.handleFinished(id)
  }

  async #draft(id: string, held: HeldMessage): Promise<void> {
    const { draftChunks } = this.#plan
    if (draftChunks > 0) await this.#write(id, held, Array(draftChunks).fill(SMALL))
    const approval = this.#orders.newApprovalId()
    const checkpoint = draftChunks > 0 ? null : SMALL
    const suspension = { after: [approval], borrowed: [], onChildFailure: null, checkpoint }
    const suspended = { ...held.dispatch.membership.transacted(held), suspension }
    const batch = messageBatch(this.#world, jobTopicOf(APPROVALS, {}), [approval])
    const jobs = [{ group: APPROVALS, ids: [approval], after: null, names: null, keepMs: 0, settings: {} }]
    // A client knows which handler calls only after it has heard that the broker is nearly full.
    const running = { group: ORDERS.group, offsets: [held.offset], handlePromoted: () => undefined }
    const options = { jobs, followUp: this.#isNearlyFull ? running : undefined }
    const { process } = this.#client
    await new Promise((resolve, reject) => {
      process.session.transact([batch], [suspended], { resolve, reject }, process.nowMs(), options)
      process.flush()
    })
    this.#orders.handleFinished(id)
  }

  #write(id: string, { dispatch }: HeldMessage, chunks: Uint8Array[]): Promise<unknown> {
    const { process } = this.#client
    const request = { type: PacketType.QUEUEREQ, action: 'write', group: ORDERS.group, id, selection: null } as const
    const holder = { member: dispatch.membership.memberId, dispatchId: dispatch.number }
    const write = { ...request, settings: null, holder, output: { sequence: 0, chunks } }
    return new Promise((resolve, reject) => {
      process.session.request(write, { resolve, reject }, process.nowMs())
      process.flush()
    })
  }

  async #readPages(id: string): Promise<void> {
    const answer = await this.#client.askJob('children', id)
    if (answer instanceof GomqError) throw answer
    for (const page of answer.jobs)
      if (page?.state !== 'done' || page.result?.byteLength !== LARGE.byteLength)
        this.#world.report(
          "a parent gets its children's results",
          `a page of ${id} is ${page?.state} with ${page?.result?.byteLength ?? 0} bytes, and the code ${page?.code}`,
        )
  }
}
