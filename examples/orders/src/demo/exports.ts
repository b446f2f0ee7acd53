import { setTimeout as delay } from 'node:timers/promises'
import type { GomqClient } from 'gomq'

const PAGES = 12
const STEPS = 20

interface Export {
  readonly file: string
  /** How long the work takes. */
  readonly seconds: number
}

/**
 * Slow jobs that report their progress and write output, until the signal is aborted. The tenant `acme` asks for more
 * exports than it may run at once, and cancels one. A catalogue waits for its pages.
 */
export async function makeExports(mq: GomqClient, signal: AbortSignal): Promise<void> {
  const exports = mq.queue<Export, { url: string }>('shop/exports', { tenants: { inWorkMax: 2 } })
  const worker = exports.work(
    async (job) => {
      for (let step = 1; step <= STEPS; step++) {
        await delay((1000 * job.value.seconds) / STEPS, undefined, { signal: job.signal })
        job.progress((100 * step) / STEPS)
        await job.write(`${job.value.file}: part ${step} of ${STEPS} is ready\n`)
      }
      return { url: `https://shop.example/files/${job.value.file}` }
    },
    { concurrency: 6 },
  )
  for (let round = 1; !signal.aborted; round++) {
    const tx = mq.transaction()
    const addSales = (tenant: string, number: number) => {
      const unique = `export-${100 * round + number}`
      return tx.add(exports, { file: `${unique}.csv`, seconds: 12 + number }, { kind: 'sales', tenant, unique })
    }
    const sales = ['globex', ...Array(7).fill('acme')].map((tenant, at) => addSales(tenant, at + 1))
    const pages = Array.from({ length: PAGES }, (_, at) =>
      tx.add(exports, { file: `page-${at + 1}.pdf`, seconds: 1 + at * 1.5 }, { kind: 'page', tenant: 'initech' }),
    )
    const catalogue = { kind: 'catalogue', tenant: 'initech', unique: `catalogue-${round}`, after: pages }
    tx.add(exports, { file: `catalogue-${round}.pdf`, seconds: 2 }, catalogue)
    await tx.commit()
    await sales.at(-1)!.cancel()
    // The next round begins before this one ends, so some jobs always wait. A cancelled page ends the wait too.
    await pages[PAGES - 4].result({ signal }).catch(() => {})
  }
  await worker.close({ timeoutMs: 0 })
}
