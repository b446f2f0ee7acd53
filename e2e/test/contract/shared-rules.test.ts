import { admin } from '@gomq/client/admin'
import { describe, expect, test } from 'vitest'
import { allOf, startJobWorld } from '../support/clients/job-world.js'

// Jobs follow the same rules in a queue and in a group, and over the native protocol and HTTP.

interface Options {
  readonly delayMs?: number
  readonly unique?: string
  readonly dedupeId?: string
  readonly after?: string[]
  readonly onChildFailure?: 'run'
}

const LATER = { delayMs: 3_600_000 }

/** Jobs whose worker fails for the value `bad` until it is mended, and otherwise returns the value in upper case. */
async function open(home: string, door: string) {
  const { broker, mq, other } = await startJobWorld()
  const [queue, group] = [mq.queue<string>('q'), mq.group('g')]
  const worker = { ran: [] as unknown[], isMended: false }
  const handler = ({ value }: { value: unknown }) => {
    worker.ran.push(value)
    if (value === 'bad' && !worker.isMended) throw new Error('no good')
    return String(value).toUpperCase()
  }
  const settings = { maxAttempts: 2, retry: { delaysMs: [0] } }
  const isQueue = home === 'queue'
  const started = isQueue
    ? other.queue('q', settings).work(handler)
    : other.worker('t', { group: 'g', ...settings }, handler)
  for (const event of ['failed', 'dead'] as const) started.on(event, () => {})
  await started.ready
  const [native, http, owner] = [
    isQueue ? queue : group,
    admin(broker.url).jobs,
    isQueue ? { queue: 'q' } : { group: 'g' },
  ]
  const isHttp = door === 'HTTP'
  const get = (id: string) => (isHttp ? http.get(id) : native.job(id).get())
  return {
    worker,
    get,
    add(body: string, options: Options = {}) {
      if (!isHttp) return isQueue ? queue.add(body, options) : group.add('t', body, options)
      const job = { body, ...options }
      return isQueue ? http.addToQueue({ queue: 'q', ...job }) : http.add({ group: 'g', topic: 't', ...job })
    },
    change: (action: 'retry' | 'runNow' | 'remove', id: string) =>
      isHttp ? http[action](id) : native.job(id)[action](),
    cancel: async (id: string) => (isHttp ? (await http.cancel(id)).isCancelled : native.job(id).cancel()),
    counts: () => (isHttp ? http.counts(owner) : native.counts()),
    ids: async () => (await allOf<{ id: string }>(isHttp ? http.list(owner) : native.jobs())).map(({ id }) => id),
    reaches: (id: string, job: object) => expect.poll(() => get(id), { interval: 10 }).toMatchObject(job),
  }
}

describe.for([
  ['queue', 'native'],
  ['queue', 'HTTP'],
  ['group', 'native'],
  ['group', 'HTTP'],
] as const)('in a %s, %s', ([home, door]) => {
  test('a job is dead after its attempts, and a retry gives it all of them again', async () => {
    const { add, change, reaches, worker } = await open(home, door)
    const { id } = await add('bad')
    await reaches(id, { state: 'dead', attempt: 2, error: expect.stringContaining('no good') })
    worker.isMended = true
    await change('retry', id)
    await reaches(id, { state: 'done', attempt: 1, result: 'BAD' })
    await expect(change('retry', id)).rejects.toMatchObject({ code: 'WRONG_JOB_STATE' })
  })

  test('a cancelled or removed job never runs, and a parent runs after its children', async () => {
    const { add, cancel, change, get, reaches, counts, ids, worker } = await open(home, door)
    const [cancelled, removed, hurried] = [await add('a', LATER), await add('b', LATER), await add('c', LATER)]
    const parent = await add('parent', { after: [cancelled.id, hurried.id], onChildFailure: 'run' })
    expect([await cancel(cancelled.id), await cancel(cancelled.id)]).toEqual([true, false])
    await change('remove', removed.id)
    await expect(get(removed.id)).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
    expect(await counts()).toMatchObject({ cancelled: 1, delayed: 1, blocked: 1, queued: 0 })
    expect(await ids()).toEqual([cancelled.id, hurried.id, parent.id])
    await change('runNow', hurried.id)
    await reaches(parent.id, { state: 'done' })
    expect(worker.ran).toEqual(['c', 'parent'])
  })

  test('a unique name holds until its job ends, and a dedupeId also after that', async () => {
    const { add, change, reaches } = await open(home, door)
    for (const [options, holds] of [
      [{ unique: 'n' }, false],
      [{ dedupeId: 'd' }, true],
    ] as const) {
      const { id } = await add('first', { ...options, ...LATER })
      expect(await add('second', options)).toMatchObject({ id, isDuplicate: true })
      await change('runNow', id)
      await reaches(id, { state: 'done', result: 'FIRST' })
      expect((await add('third', options)).isDuplicate).toBe(holds)
    }
  })
})
