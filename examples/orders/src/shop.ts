import { randomUUID } from 'node:crypto'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { connect, type GomqClient, InvalidValueError, type Worker } from '@gomq/client'
import { type Order, type Topics, topicsOf } from './topics.js'

const WEEK_MS = 7 * 86_400_000

/** Takes orders over HTTP, writes invoices, and reminds customers who have not paid after a week. */
export class Shop {
  /** The mails that the shop has sent, newest last. */
  readonly emails: string[] = []
  /** Orders that are paid. A real shop would keep them in a database. */
  readonly #paid = new Set<string>()
  readonly #mq: GomqClient
  readonly #topics: Topics
  readonly #server: Server
  readonly #workers: Worker[]

  static async start(url: string, port: number): Promise<Shop> {
    const shop = new Shop(await connect(url))
    await new Promise<void>((resolve) => shop.#server.listen(port, '127.0.0.1', resolve))
    return shop
  }

  private constructor(mq: GomqClient) {
    this.#mq = mq
    this.#topics = topicsOf(mq)
    const { orders, invoices, due } = this.#topics

    const billing = orders.worker({ group: 'billing', from: 'earliest' }, async (message) => {
      const { id, customer, total } = message.value
      const invoice = { order: id, customer, amount: total }
      // All of this is stored or nothing, so after a crash each order still gets exactly one invoice.
      await mq
        .transaction()
        .publish(invoices.name, invoice)
        .publish(due.name, invoice, { delayMs: WEEK_MS })
        .ack(message)
        .commit()
    })
    const mailing = invoices.worker({ group: 'mailing', from: 'earliest' }, ({ value }) => {
      this.emails.push(`${value.customer}: please pay ${value.amount}`)
    })
    const reminding = due.worker({ group: 'reminding', from: 'earliest' }, ({ value }) => {
      if (!this.#paid.has(value.order)) this.emails.push(`${value.customer}: you still owe us ${value.amount}`)
    })
    this.#workers = [billing, mailing, reminding]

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
      const order: Order = { ...JSON.parse(await text(request)), id: randomUUID() }
      // The customer gets an answer when the order is on disk.
      await this.#topics.orders.publish(order)
      return [201, { id: order.id }]
    } catch (error) {
      if (error instanceof InvalidValueError || error instanceof SyntaxError) return [400, { error: error.message }]
      throw error
    }
  }
}
