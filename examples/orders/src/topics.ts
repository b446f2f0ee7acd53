import type { GomqClient, TypedTopic } from 'gomq'
import { z } from 'zod'

const order = z.object({ id: z.string(), customer: z.email(), total: z.number().positive() })
const invoice = z.object({ order: z.string(), customer: z.string(), amount: z.number() })

export type Order = z.infer<typeof order>
export type Invoice = z.infer<typeof invoice>

/** The topics of the shop with the types of their messages, for all publishers and readers. */
export interface Topics {
  readonly orders: TypedTopic<typeof order>
  readonly invoices: TypedTopic<typeof invoice>
}

export function topicsOf(mq: GomqClient): Topics {
  return {
    orders: mq.topic('shop/orders', order),
    invoices: mq.topic('shop/invoices', invoice),
  }
}
