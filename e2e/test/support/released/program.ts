import { setTimeout as sleep } from 'node:timers/promises'
import * as today from '@gomq/client'
import { onTestFinished, test } from 'vitest'
import { collectWarnings } from '../clients/warnings.js'
import { BROKER_MAIN, BrokerProcess, type BrokerProcessOptions } from '../processes/broker-process.js'
import { Release } from './release.js'

/** A new broker and a client of it. Both end with the test. */
interface Service {
  readonly broker: BrokerProcess
  readonly mq: today.GomqClient
  /** Connects another client of the same version. */
  connect(): Promise<today.GomqClient>
  /** The URL of that client's module, for `import()` in another process. */
  readonly clientUrl: string
}

/** Starts the {@link Service} of a program. */
export type Start = (options?: Pick<BrokerProcessOptions, 'args' | 'dataDirectory'>) => Promise<Service>

/**
 * Tests a whole program three times: on the release that it was written for, after the broker is upgraded to this
 * version, and after the client is too. The first run shows that the program expects only what the release gave it.
 */
export function program(version: string, title: string, run: (start: Start) => Promise<void>): void {
  test.for([
    [`release ${version}`, true, true],
    [`the client of ${version} and the current broker`, true, false],
    ['this version', false, false],
  ] as const)(`${title}, with %s`, async ([, hasOldClient, hasOldBroker]) => {
    const release = new Release(version)
    onTestFinished(() => release[Symbol.dispose]())
    collectWarnings()
    const client = hasOldClient ? await release.client() : today
    const clientUrl = hasOldClient ? release.clientUrl : import.meta.resolve('@gomq/client')
    await run(async ({ args = [], ...options } = {}) => {
      const main = hasOldBroker ? release.broker : BROKER_MAIN
      const broker = await BrokerProcess.start({ ...options, main, args: ['--mqtt', 'off', ...args] })
      onTestFinished(() => broker[Symbol.asyncDispose]())
      const connect = async () => {
        const mq = await client.connect(broker.url, { connectTimeoutMs: 120_000, requestTimeoutMs: 120_000 })
        onTestFinished(() => mq.close({ timeoutMs: 1 }).catch(() => {}))
        return mq
      }
      return { broker, mq: await connect(), connect, clientUrl }
    })
  })
}

/** The jobs of a backlog, whose values count from 0. */
export function backlog(length: number, options: today.QueueJobOptions = {}): { value: number }[] {
  return Array.from({ length }, (_, value) => ({ value, ...options }))
}

/**
 * Starts a worker that answers at once, and returns a call of it. A handler awaits that call in place of a timer, so
 * that it slows down with a busy machine as its children do.
 */
export function remoteCall(mq: today.GomqClient): () => Promise<unknown> {
  const calls = mq.queue('calls')
  calls.work(() => {}, { concurrency: 50 })
  return async () => (await calls.add(null)).result()
}

/** Waits until a count has not changed during many answers of the broker. Use it before an upper bound. */
export async function untilStill(queue: today.Queue, count: () => number, answers = 20): Promise<void> {
  for (let [before, same] = [count(), 0]; same < answers; ) {
    await Promise.all([queue.counts(), sleep(50)])
    same = count() === before ? same + 1 : 0
    before = count()
  }
}
