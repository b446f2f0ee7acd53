import type { HeldMessage } from '@gomq/client/testing'
import { GomqError, groupOfQueue, jobTopicOf, OUTCOMES } from '@gomq/protocol'
import { messageBatch } from '../clients/message-batch.js'
import type { World } from '../world.js'
import type { Orders } from './orders.js'
import { ORDERS, type ShortagePlan } from './shortage-plan.js'
import { SlotWorker } from './slot-worker.js'

const APPROVALS = groupOfQueue('approvals')
/** The number 1 as msgpack. */
const SMALL = Uint8Array.of(1)
/** The results of all running jobs together are far below what a full disk lends. */
const LARGE = new Uint8Array(40_000).fill(1)

/** A worker whose handlers do what the role of their job says. They fail only if the broker refuses a call. */
export class ShortageWorker {
  readonly #slots: SlotWorker
  readonly #world: World
  readonly #plan: ShortagePlan
  readonly #orders: Orders

  constructor(name: string, world: World, plan: ShortagePlan, orders: Orders) {
    this.#slots = new SlotWorker(name, world, ORDERS, plan.concurrency, (id, held) => this.#handle(id, held))
    this.#world = world
    this.#plan = plan
    this.#orders = orders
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
    const options = { jobs, followUp: this.#slots.isNearlyFull ? running : undefined }
    const { process } = this.#slots.client
    await new Promise((resolve, reject) => {
      process.session.transact([batch], [suspended], { resolve, reject }, process.nowMs(), options)
      process.flush()
    })
    this.#orders.handleFinished(id)
  }

  #write(id: string, held: HeldMessage, chunks: Uint8Array[]): Promise<unknown> {
    return this.#slots.ask(id, held, { action: 'write', output: { sequence: 0, chunks } })
  }

  async #readPages(id: string): Promise<void> {
    const answer = await this.#slots.client.askJob('children', id)
    if (answer instanceof GomqError) throw answer
    for (const page of answer.jobs)
      if (page?.state !== 'done' || page.result?.byteLength !== LARGE.byteLength)
        this.#world.report(
          "a parent gets its children's results",
          `a page of ${id} is ${page?.state} with ${page?.result?.byteLength ?? 0} bytes, and the code ${page?.code}`,
        )
  }
}
