import { type StaticToolCall, tool } from 'ai'
import { z } from 'zod'

const inputSchema = z.object({ order: z.number().int() })

/** What the model may call. No tool has `execute`, which would run again whenever a reply is retried. */
export const tools = {
  findOrder: tool({ description: 'Tells where an order is.', inputSchema }),
  refund: tool({ description: 'Pays the price of an order back.', inputSchema }),
}

export type ToolCall = StaticToolCall<typeof tools>

/** The result of an approval. */
export type Decision = 'approved' | 'refused' | 'timed out'

/** What the user must approve before the call runs; undefined if the call needs no approval. */
export function approvalTextOf({ toolName, input }: ToolCall): string | undefined {
  return toolName === 'refund' ? `Refund order ${input.order}?` : undefined
}

/** Returns what the model reads. @param idempotencyKey  the same if a crash repeats the call */
export async function runTool({ toolName, input: { order } }: ToolCall, idempotencyKey: string): Promise<string> {
  switch (toolName) {
    case 'findOrder':
      return `Order ${order} is on its way.`
    case 'refund':
      // Call your payment service here.
      console.log(`refunded order ${order} with the key ${idempotencyKey}`)
      return `Order ${order} is refunded.`
  }
}
