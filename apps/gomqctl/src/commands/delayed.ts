import type { GomqClient } from '@gomq/client'
import type { ListEntry } from '../connecting/broker-lists.js'
import { withBroker } from '../connecting/connection.js'
import { printable } from '../output/format.js'
import { Notes } from '../output/notes.js'
import type { GlobalOptions } from '../program/options.js'
import { printPages } from './lists.js'

/** Number of messages requested for each page. */
const PAGE_MESSAGES = 1000

/** A command on the delayed messages of a topic. */
export type DelayedRequest =
  | { readonly action: 'list'; readonly topic: string }
  | { readonly action: 'cancel' | 'deliver'; readonly topic: string; readonly offsets: readonly number[] }

/** Lists delayed messages, cancels them or delivers them now. */
export async function delayed(request: DelayedRequest, globals: GlobalOptions): Promise<void> {
  const notes = new Notes(process.stderr, globals.quiet)
  const { topic, action } = request
  await withBroker(globals, notes, async (mq) => {
    if (action === 'list')
      return printPages('delayed messages', pagesOf(mq, topic), globals, `no message waits for ${printable(topic)}`)
    const waiting = mq.delayed(topic)
    const count = await (action === 'cancel' ? waiting.cancel(request.offsets) : waiting.deliverNow(request.offsets))
    const others = request.offsets.length - count
    const rest = others === 0 ? '' : `; ${others} did not wait: delivered or cancelled before, or of another topic`
    notes.report(`${count} ${action === 'cancel' ? 'cancelled' : 'delivered'}${rest}`)
  })
}

async function* pagesOf(mq: GomqClient, topic: string): AsyncGenerator<readonly ListEntry[]> {
  for (let after: number | undefined; ; ) {
    const page = await mq.delayed(topic).list({ limit: PAGE_MESSAGES, ...(after !== undefined && { after }) })
    yield page.map(({ offset, deliverAt }) => ({ offset, deliverAt: deliverAt.getTime() }))
    after = page.at(-1)?.offset
    if (page.length < PAGE_MESSAGES) return
  }
}
