import { type GomqClient, GomqError } from '@gomq/client'
import { usageError } from '../output/exit.js'
import { printable, shellWord } from '../output/format.js'

/**
 * Checks that a worker with these filters would take no topic away from its group. It asks as a consumer, which needs
 * neither the admin API nor more permissions than the worker.
 * @throws GomqError INVALID_ARGUMENT  the group has another filter
 */
export async function checkKeepsTopics(mq: GomqClient, group: string, filters: readonly string[]): Promise<void> {
  const others = (await filtersOf(mq, group)).filter((filter) => !filters.includes(filter))
  if (others.length === 0) return
  const named = printable(others.map(shellWord).join(' '))
  throw usageError(
    `the group ${group} also has ${named}, which --topic would drop; leave --topic out to work on all its topics, or change them with gomqctl groups set`,
  )
}

async function filtersOf(mq: GomqClient, group: string): Promise<readonly string[]> {
  try {
    await using consumer = await mq.subscribe([], { group, prefetch: { messages: 1 } })
    return consumer.settings!.filters
  } catch (error) {
    if (error instanceof GomqError && error.code === 'NO_SUCH_GROUP') return []
    throw error
  }
}
