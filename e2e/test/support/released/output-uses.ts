import { type GomqClient, type JobOutputItem, type QueueJob, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'

/** What each job writes before its checkpoint. Behind it, the job writes `late`. */
const KEPT = ['ü'.repeat(500), { at: new Date(1000) }, Buffer.of(0, 255)]
const FIRST_ATTEMPT = [...KEPT, 'late']
const SETTINGS = { retry: { delaysMs: [HOUR_MS] }, ackTimeoutMs: HOUR_MS }
const never = () => new Promise(() => {})

interface End {
  /** How the first attempt ends. */
  end(job: QueueJob, mq: GomqClient): unknown
  /** The state in which the job is left. */
  readonly state: string
  /** The output when the job is done. Each later attempt writes `again`. */
  readonly last: readonly unknown[]
}

const REWOUND = [...KEPT, 'again']

/** By the name of the queue. */
const ENDS: Readonly<Record<string, End>> = {
  done: { end: () => {}, state: 'done', last: FIRST_ATTEMPT },
  rewound: { end: (job) => job.nack({ delayMs: 0 }), state: 'done', last: REWOUND },
  running: { end: never, state: 'inWork', last: REWOUND },
  failed: { end: (job) => job.nack(), state: 'retrying', last: REWOUND },
  dead: { end: (job) => job.fail('no such page'), state: 'dead', last: REWOUND },
  suspended: {
    end: async (job, mq) => job.suspend({ after: [await mq.queue('children').add('child')], exclusive: false }),
    state: 'blocked',
    last: [...FIRST_ATTEMPT, 'again'],
  },
}

interface LeftOutputs extends LeftQueues {
  /** By queue, the cursors that a reader was given with the chunks of the first attempt. */
  readonly cursors: Readonly<Record<string, readonly string[]>>
}

/**
 * Creates the output of jobs, which came with release 0.10.0, and reads it. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveOutputs(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftOutputs> {
  const mq = await connect(broker.url)
  const cursors: Record<string, string[]> = {}
  const left = await leaveHalves(broker, mq, beforeKill, async (half) => {
    for (const [name, { end, state }] of Object.entries(ENDS)) {
      const queue = mq.queue(`${half}/${name}`, SETTINGS)
      const added = await queue.add('added', { unique: 'one' })
      const worker = queue.work(async (job) => {
        if (job.attempt > 1) return job.write('again')
        for (const chunk of KEPT) await job.write(chunk)
        await job.saveCheckpoint('kept')
        await job.write('late')
        cursors[queue.name] = (await read(added.output(), FIRST_ATTEMPT.length)).map(({ cursor }) => cursor)
        return end(job, mq)
      })
      await expect.poll(() => cursors[queue.name]).toBeDefined()
      await expect.poll(() => added.get(), { message: name }).toMatchObject({ state })
      if (name !== 'running') await worker.close()
    }
  })
  return { ...left, cursors }
}

/** Checks the output of the jobs of {@link leaveOutputs}, finishes them, and resumes their readers. */
export async function expectOutputs(broker: HostedBroker, left: LeftOutputs): Promise<void> {
  await using mq = await today(broker.url)
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  for (const half of HALVES) {
    for (const name of Object.keys(ENDS)) {
      const chunks = await read(mq.queue(`${half}/${name}`).find('one').output(), FIRST_ATTEMPT.length)
      expect(valuesOf(chunks), `${half}/${name}`).toEqual(name === 'rewound' ? REWOUND : FIRST_ATTEMPT)
    }
    // The next start waits this long for the absent worker.
    await mq.queue(`${half}/running`).set({ ackTimeoutMs: 2000 })
    await mq.queue(`${half}/dead`).find('one').retry()
  }

  await broker.restart({ writtenAtMs: left.writtenAtMs + 3 * HOUR_MS })
  mq.queue('children').work(() => {})
  const finish = async (half: string, name: string, { last }: End) => {
    const queue = mq.queue(`${half}/${name}`, name === 'running' ? { retry: SETTINGS.retry } : SETTINGS)
    queue.work((job) => job.write('again'))
    await queue.find('one').result()
    const after = async (cursor?: string) => valuesOf(await read(queue.find('one').output({ after: cursor })))
    const cursors = left.cursors[queue.name]!
    expect(await after(), queue.name).toEqual(last)
    expect(await after(cursors[0]), queue.name).toEqual(last.slice(1))
    const rest = last === REWOUND ? ['reset', ...last] : last.slice(FIRST_ATTEMPT.length)
    expect(await after(cursors.at(-1)), queue.name).toEqual(rest)
  }
  await Promise.all(HALVES.flatMap((half) => Object.entries(ENDS).map(([name, end]) => finish(half, name, end))))
}

async function read(output: AsyncIterable<JobOutputItem>, countMax?: number): Promise<JobOutputItem[]> {
  const items: JobOutputItem[] = []
  for await (const item of output) if (items.push(item) === countMax) break
  return items
}

function valuesOf(items: readonly JobOutputItem[]): unknown[] {
  return items.map((item) => (item.type === 'reset' ? item.type : item.value))
}
