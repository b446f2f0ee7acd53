import { type StaticToolCall, tool } from 'ai'
import type { QueueJob } from 'gomq'
import { z } from 'zod'

const inputSchema = z.object({ order: z.number().int() })

/** What the model may call. No tool has `execute`, which would run inside the turn and again with each retry. */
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

/** The handler of a tool call. The model gets its result. */
export async function runTool(job: QueueJob<ToolCall>): Promise<string> {
  const call = job.value
  if (approvalTextOf(call) !== undefined && !(await isApproved(job))) return 'The user did not approve.'

  const { order } = call.input
  switch (call.toolName) {
    case 'findOrder':
      return `Order ${order} is on its way.`
    case 'refund':
      // Call your payment service here. A crash can repeat this job too, so pass `job.id` as the idempotency key.
      console.log(`refunded order ${order}`)
      return `Order ${order} is refunded.`
  }
}

/** The approval is the only child of a tool call. */
async function isApproved(job: QueueJob<ToolCall>): Promise<boolean> {
  for await (const { result } of job.results<Decision>()) return result === 'approved'
  return false
}
