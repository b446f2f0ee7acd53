import { setTimeout as delay } from 'node:timers/promises'
import type { GomqClient } from 'gomq'

const PARTNERS = ['carrier', 'accounting', 'warehouse', 'newsletter']
/** These jobs come at once, so that the console has something to show. */
const FIRST_JOBS = 40

interface Webhook {
  readonly to: string
  readonly order?: number
}

/**
 * Tells partners of orders, until the signal is aborted. Nothing is sent: some calls just fail, for a while or for
 * good. A schedule asks the warehouse for its stock.
 */
export async function callWebhooks(mq: GomqClient, signal: AbortSignal): Promise<void> {
  const settings = { maxAttempts: 3, retry: { delaysMs: [1000, 30_000] } }
  const webhooks = mq.queue<Webhook, { status: number }>('shop/webhooks', settings)
  let stockChecks = 0
  const worker = webhooks.work(
    async function callPartner(job) {
      const { order = 0 } = job.value
      await delay(40 + ((order * 37) % 200))
      if (job.kind === 'stock' && ++stockChecks % 4 === 0) return job.fail('the warehouse is taking inventory')
      if (order % 97 === 37) return job.fail(`status 410: order ${order} is unknown`)
      if (order % 40 === 11 && (job.attempt < 3 || order % 80 === 51)) throw new Error('status 503: try again later')
      return { status: 200 }
    },
    { concurrency: 4 },
  )
  // These errors are meant for the console, not for the terminal.
  worker.on('failed', () => {})
  await webhooks.schedule('stock', { everyMs: 20_000 }, { to: 'warehouse' }, { kind: 'stock' })
  for (let count = 1; !signal.aborted; count++) {
    const order = 1000 + count
    const kind = count % 3 === 0 ? 'shipped' : 'paid'
    await webhooks.add({ order, to: PARTNERS[count % PARTNERS.length] }, { kind, unique: `${kind}-${order}` })
    if (count >= FIRST_JOBS) await delay(1000 / (2 + Math.sin(performance.now() / 20_000)))
  }
  await worker.close()
}
