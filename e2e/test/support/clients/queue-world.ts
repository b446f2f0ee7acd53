import { startTestBroker } from '@gomq/broker/testing'
import { connect, type JobCounts, type JobDetails } from '@gomq/client'
import { onTestFinished } from 'vitest'

/** The counts of a queue without jobs. */
export const NO_JOBS: JobCounts = {
  delayed: 0,
  blocked: 0,
  queued: 0,
  inWork: 0,
  retrying: 0,
  done: 0,
  dead: 0,
  cancelled: 0,
}

/** A test broker and a client, which end with the test. */
export async function queueWorld() {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const mq = await connect(broker.url, { clientId: 'shop' })
  onTestFinished(() => mq.close({ timeoutMs: 100 }))
  return { broker, mq }
}

/** The values of a list of jobs. */
export async function valuesOf<Value>(jobs: AsyncIterable<JobDetails<Value>>): Promise<Value[]> {
  const values: Value[] = []
  for await (const { value } of jobs) values.push(value)
  return values
}

/** A promise that the test resolves. */
export function gate(): { readonly opened: Promise<void>; readonly open: () => void } {
  let open!: () => void
  const opened = new Promise<void>((resolve) => (open = resolve))
  return { opened, open }
}
