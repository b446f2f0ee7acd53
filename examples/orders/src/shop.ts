import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { connect, type GomqClient, InvalidValueError, type Worker } from 'gomq'
import { type Queues, queuesOf } from './queues.js'
import { type Order, type Topics, topicsOf } from './topics.js'

const WEEK_MS = 7 * 86_400_000
const OWNER = 'owner@shop.example'
const EXPRESS_TOTAL_MIN = 50
const FRIDGE_CELSIUS_MAX = 8

export interface ShopOptions {
  readonly brokerUrl: string
  /** Port of the shop's HTTP API; 0 takes a free one. */
  readonly port: number
  /** If it throws, the job that sends the mail is retried. */
  readonly sendMail: (to: string, text: string) => Promise<void>
  /** Gets the errors of failed attempts. Without it, each worker prints its distinct errors. */
  readonly onFailure?: (error: Error) => void
}

/**
 * Takes orders over HTTP, mails invoices, packs parcels, and reminds customers who have not paid after a week. Its owner
 * gets a mail with the sales every night, and one when a fridge is too warm. Events are in topics, and work in queues.
 */
export class Shop {
  // A real shop would keep these three in a database.
  readonly #paid = new Set<string>()
  #lastOrder = 1000
  #sales = 0

  readonly #mq: GomqClient
  readonly #topics: Topics
  readonly #server: Server
  readonly #workers: Worker[]

  static async start({ brokerUrl, port, sendMail, onFailure }: ShopOptions): Promise<Shop> {
    const mq = await connect(brokerUrl, { clientId: 'shop' })
    const queues = queuesOf(mq)
    await queues.reports.schedule('sales-report', { cron: '0 2 * * *', timeZone: 'Europe/Berlin' }, 'sales')
    const shop = new Shop(mq, queues, sendMail)
    if (onFailure) for (const worker of shop.#workers) worker.on('failed', ({ error }) => onFailure(error))
    await once(shop.#server.listen(port, '127.0.0.1'), 'listening')
    return shop
  }

  private constructor(mq: GomqClient, { parcels, reminders, reports }: Queues, sendMail: ShopOptions['sendMail']) {
    this.#mq = mq
    this.#topics = topicsOf(mq)
    const { orders, invoices } = this.#topics
    const from = 'earliest'

    const billing = orders.worker({ group: 'billing', from }, async (message) => {
      const { id, customer, total } = message.value
      const invoice = { order: id, customer, amount: total }
      // All of this is stored or nothing, so after a crash each order still gets exactly one invoice and one parcel.
      const tx = mq.transaction().publish(invoices.name, invoice, { key: id })
      tx.add(parcels, { order: id }, { priority: total >= EXPRESS_TOTAL_MIN ? 1 : 0 })
      tx.add(reminders, invoice, { delayMs: WEEK_MS })
      await tx.ack(message).commit()
    })
    // Two groups read the invoices, and each of them gets every one.
    const mailing = invoices.worker({ group: 'mailing', from, concurrency: 10, maxAttempts: 3 }, ({ value }) =>
      sendMail(value.customer, `please pay ${value.amount} for ${value.order}`),
    )
    const bookkeeping = invoices.worker({ group: 'bookkeeping', from }, ({ value }) => {
      this.#sales += value.amount
    })
    // What a handler returns is the result of its job.
    const packing = parcels.work(({ value }) => ({ label: value.order.replace('order', 'parcel') }))
    const reminding = reminders.work(async ({ value }) => {
      if (!this.#paid.has(value.order)) await sendMail(value.customer, `you still owe us ${value.amount}`)
    })
    const reporting = reports.work(() => sendMail(OWNER, `sales so far: ${this.#sales.toFixed(2)}`))
    // The sensors publish over MQTT.
    const cooling = mq.worker('fridges/+/celsius', { group: 'cooling', from }, async ({ topic, text }) => {
      if (Number(text) > FRIDGE_CELSIUS_MAX) await sendMail(OWNER, `${topic} is ${text}`)
    })
    this.#workers = [billing, mailing, bookkeeping, packing, reminding, reporting, cooling]

    this.#server = createServer(async (request, response) => {
      const [status, answer] = await this.#answer(request).catch((error) => [500, { error: String(error) }] as const)
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(answer))
    })
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  /** Stops accepting requests, then stops the workers, and closes the connection last. */
  async stop(): Promise<void> {
    await new Promise((resolve) => this.#server.close(resolve))
    await Promise.all(this.#workers.map((worker) => worker.close({ timeoutMs: 10_000 })))
    await this.#mq.close()
  }

  async #answer(request: IncomingMessage): Promise<readonly [status: number, answer: object]> {
    const paid = /^\/orders\/([^/]+)\/payment$/.exec(request.url ?? '')?.[1]
    if (request.method !== 'POST' || (request.url !== '/orders' && paid === undefined))
      return [404, { error: 'POST /orders or /orders/ID/payment' }]
    if (paid !== undefined) {
      this.#paid.add(paid)
      return [200, { id: paid }]
    }
    try {
      const order: Order = { ...JSON.parse(await text(request)), id: `order-${++this.#lastOrder}` }
      // The customer gets an answer when the order is on disk.
      await this.#topics.orders.publish(order)
      return [201, { id: order.id }]
    } catch (error) {
      if (error instanceof InvalidValueError || error instanceof SyntaxError) return [400, { error: error.message }]
      throw error
    }
  }
}
