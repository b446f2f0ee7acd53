import type { HeldMessage, Membership } from '@gomq/client/testing'
import {
  DeliveredRecords,
  decodeUtf8,
  GomqError,
  isJobsFull,
  type Packet,
  PacketType,
  type QueuereqPacket,
} from '@gomq/protocol'
import { JobClient } from '../jobs/job-client.js'
import type { JobPlan } from '../jobs/job-plan.js'
import { jobIdIn } from '../jobs/job-value.js'
import type { World } from '../world.js'

/** Settles its job, or throws the error of a call that the broker has refused. */
type Handler = (id: string, held: HeldMessage) => Promise<void>

/** A worker that runs a handler in each of its slots. */
export class SlotWorker {
  readonly client: JobClient
  /** Whether the broker has said that it is nearly full. */
  isNearlyFull = false
  readonly #world: World
  readonly #queue: JobPlan
  readonly #concurrency: number
  readonly #handle: Handler
  readonly #idsByOffset = new Map<number, string>()
  /** The jobs that wait for the permission to begin. */
  readonly #starting = new Set<HeldMessage>()
  #running = 0
  #membership: Membership | undefined

  constructor(name: string, world: World, queue: JobPlan, concurrency: number, handle: Handler) {
    this.client = new JobClient(name, world, queue)
    this.#world = world
    this.#queue = queue
    this.#concurrency = concurrency
    this.#handle = handle
    this.client.process.onPacket = (_, packet) => this.#hear(packet)
    this.#join()
  }

  /** Writes output or saves a checkpoint for a running job. @throws GomqError */
  ask(
    id: string,
    { dispatch }: HeldMessage,
    fields: Pick<QueuereqPacket, 'action' | 'output' | 'update'>,
  ): Promise<unknown> {
    const { process } = this.client
    const request = {
      type: PacketType.QUEUEREQ,
      group: this.#queue.group,
      id,
      selection: null,
      settings: null,
    } as const
    const holder = { member: dispatch.membership.memberId, dispatchId: dispatch.number }
    return new Promise((resolve, reject) => {
      process.session.request({ ...request, ...fields, holder }, { resolve, reject }, process.nowMs())
      process.flush()
    })
  }

  #hear(packet: Packet): void {
    if (packet.type !== PacketType.DISPATCH) return
    this.isNearlyFull ||= packet.isNearlyFull === true
    const records = DeliveredRecords.ofPacket(packet, this.#world.crc32)
    for (let i = 0; i < records.count; i++)
      this.#idsByOffset.set(records.offsetAt(i), jobIdIn(decodeUtf8(records.record(i).value))!)
  }

  #join(): void {
    const { process } = this.client
    const heldMax = 4 * this.#concurrency
    const request = { ...this.#queue, from: { kind: 'new' }, heldMax, bytesMax: 65_536, consumer: 'worker' } as const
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
    const { process } = this.client
    const membership = this.#membership
    if (membership === undefined) return
    if (membership.isOver) return this.#join()
    const slots = () => this.#concurrency - this.#running - this.#starting.size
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
    await this.client.sleep(this.#world.random.below(3))
    try {
      await this.#handle(this.#idsByOffset.get(held.offset)!, held)
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      const { code } = error
      this.#world.trace.add(this.client.process.name, `a handler fails with ${code}`)
      const lacksRoom = code === 'DISK_FULL' || isJobsFull(error) || undefined
      const details = { code, causes: null, stack: null }
      held.dispatch.membership.settle(held, { kind: 'retry', delayMs: null, reason: code, details, lacksRoom })
    }
    this.#running--
    this.#work()
  }
}
