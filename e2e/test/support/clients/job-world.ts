import { startTestBroker, type TestBroker, type TestBrokerOptions } from '@gomq/broker/testing'
import {
  type ConnectOptions,
  connect,
  type GomqClient,
  type Group,
  type HandlerFile,
  type Job,
  type Worker,
  type WorkerOptions,
  type WorkHandler,
} from '@gomq/client'
import { expect, onTestFinished } from 'vitest'

/** A test broker with two clients: one adds jobs to the group `g`, and the other works on the topic `t`. */
export interface JobWorld {
  readonly broker: TestBroker
  readonly mq: GomqClient
  readonly other: GomqClient
  readonly group: Group
  /** The events of all workers, as the event's name and the message's value. */
  readonly events: string[]
  work(handler: WorkHandler | HandlerFile, options?: Partial<WorkerOptions>): Worker
}

/** Starts a world, which ends with the test. */
export async function startJobWorld(options?: TestBrokerOptions, connecting?: ConnectOptions): Promise<JobWorld> {
  const broker = await startTestBroker(options)
  onTestFinished(() => broker.stop())
  const [mq, other] = await Promise.all([connect(broker.url, connecting), connect(broker.url)])
  onTestFinished(async () => void (await Promise.all([mq, other].map((each) => each.close({ timeoutMs: 1000 })))))
  const events: string[] = []
  const work: JobWorld['work'] = (handler, more) => {
    const worker = other.worker('t', { group: 'g', retry: { delaysMs: [0] }, ...more }, handler)
    for (const name of ['completed', 'failed', 'dead', 'lost', 'cancelled'] as const)
      worker.on(name, ({ message }: { message: { value: unknown } }) => events.push(`${name} ${message.value}`))
    return worker
  }
  return { broker, mq, other, group: mq.group('g'), events, work }
}

/** A promise that a handler waits for, until the test opens it. */
export function gate(): { readonly opened: Promise<void>; open(): void } {
  let open!: () => void
  const opened = new Promise<void>((resolve) => (open = resolve))
  return { opened, open }
}

/** Waits until the job's status has these fields. */
export async function reaches(job: Job, status: object): Promise<void> {
  await expect.poll(() => job.status(), { interval: 10 }).toMatchObject(status)
}

/** Everything that an async iterable yields. */
export async function allOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all = []
  for await (const item of items) all.push(item)
  return all
}
