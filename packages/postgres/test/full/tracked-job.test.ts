import { expect, test } from 'vitest'
import type { TrackedJob } from '../../src/tracked-job.js'
import { usePostgres } from './harness/setting.js'

const setUp = usePostgres()

test('a job can be read and awaited by its id and its name from its commit on', async () => {
  const { outbox, pool, mq, commit, relay } = await setUp()
  const imports = mq.queue<number, number>('imports')
  const named = outbox.job(pool, mq, { queue: 'imports', unique: 'n' })
  await expect(named.status()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
  const added = await commit((client) => outbox.add(client, imports, 21, { unique: 'n' }))
  const jobs = [named, outbox.job(pool, mq, added), outbox.job(pool, mq, { queue: 'imports', id: added.id })]
  for (const job of jobs) expect(await job.status()).toMatchObject({ id: added.id, state: 'unsent' })
  await expect(named.result({ timeoutMs: 30 })).rejects.toMatchObject({ code: 'TIMEOUT' })
  await expect(named.result({ signal: AbortSignal.timeout(30) })).rejects.toMatchObject({ code: 'ABORTED' })
  await expect(named.result({ timeoutMs: Number.NaN })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  const results = Promise.all(jobs.map((job) => job.result()))
  relay()
  imports.work(({ value }) => value * 2)
  expect(await results).toEqual([42, 42, 42])
  expect(await named.status()).toMatchObject({ id: added.id, state: 'done', attempt: 1 })
})

test('a job is cancelled by its name before and after it is sent, and a later job with the name is not', async () => {
  const { outbox, pool, mq, commit, relayAll } = await setUp()
  const name = { queue: 'imports', unique: 'n' }
  const add = () => commit((client) => outbox.add(client, { queue: 'imports' }, '', { unique: 'n' }))
  const stateOf = async (job: { group: string; id: string }) => (await outbox.job(pool, mq, job).status()).state
  const unsent = await add()
  await commit((client) => outbox.cancel(client, name))
  await expect(outbox.job(pool, mq, name).result()).rejects.toMatchObject({ code: 'JOB_CANCELLED' })
  const sent = await add()
  expect([await stateOf(unsent), await stateOf(sent)]).toEqual(['cancelled', 'unsent'])
  await relayAll()
  expect([await stateOf(unsent), await stateOf(sent)]).toEqual(['cancelled', 'queued'])
  await commit((client) => outbox.cancel(client, name))
  await relayAll()
  expect(await stateOf(sent)).toBe('cancelled')
})

test('a cancellation for another queue changes nothing, and a late one spares a later job with the name', async () => {
  const { outbox, pool, mq, commit, relayAll } = await setUp()
  const job = await commit((client) => outbox.add(client, { queue: 'q' }, '', { unique: 'n' }))
  const other = { queue: 'other', id: job.id }
  await commit((client) => outbox.cancel(client, other))
  await expect(outbox.job(pool, mq, other).status()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
  expect(await outbox.job(pool, mq, job).status()).toMatchObject({ state: 'unsent' })
  await relayAll()
  expect(await outbox.job(pool, mq, job).status()).toMatchObject({ state: 'queued' })
  await commit((client) => outbox.cancel(client, { queue: 'q', unique: 'n' }))
  await mq.queue('q').job(job.id).cancel()
  const later = await mq.queue('q').add('', { unique: 'n' })
  await relayAll()
  expect(await later.status()).toMatchObject({ state: 'queued' })
})

test('the id of a duplicate stands for the earlier job, also in after and cancel', async () => {
  const { outbox, pool, mq, commit, relayAll } = await setUp()
  const first = await mq.group('g').add('t/a', '', { unique: 'n' })
  const repeated = await commit((client) => outbox.add(client, 'g', 't/a', '', { unique: 'n' }))
  await relayAll()
  const parent = await commit((client) => outbox.add(client, 'g', 't/a', '', { after: [repeated.id] }))
  await relayAll()
  expect(await outbox.job(pool, mq, repeated).status()).toMatchObject({ id: first.id, state: 'queued' })
  expect(await outbox.job(pool, mq, parent).status()).toMatchObject({ state: 'blocked' })
  await commit((client) => outbox.cancel(client, repeated))
  await relayAll()
  expect(await first.status()).toMatchObject({ state: 'cancelled' })
})

test('a wait by name stays with the job that it has found first', async () => {
  const { outbox, pool, mq, commit, relay } = await setUp()
  const name = { queue: 'q', unique: 'n' }
  const add = (client: object) => outbox.add(client, { queue: 'q' }, '', { unique: 'n' })
  const first = await commit(add)
  let looks = 0
  const counting = (text: string, values: string[]) => pool.query(text, values).finally(() => looks++)
  const end = outbox
    .job(counting, mq, name)
    .result()
    .catch((error) => error)
  await expect.poll(() => looks).toBeGreaterThan(0)
  await commit((client) => outbox.cancel(client, first).then(() => add(client)))
  relay()
  mq.queue('q').work(() => 'of the second job')
  expect(await end).toMatchObject({ code: 'JOB_CANCELLED' })
})

test('the status of a job and of the outbox give up on a silent database', async () => {
  const { outbox, mq } = await setUp()
  const silent = () => new Promise(() => {})
  const calls = [outbox.job(silent, mq, { queue: 'q', unique: 'n' }).status(), outbox.status(silent)]
  await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject({ code: 'TIMEOUT' })))
})

test.each([{ queue: 'q' }, { queue: 'q', id: 'order-7' }, { group: 'g', unique: '' }, null])(
  '%j names no job',
  async (which) => {
    const { outbox, pool, mq } = await setUp()
    expect(() => outbox.job(pool, mq, which as never)).toThrow('{ queue, unique }')
  },
)

const pageOf = async (job: TrackedJob) => (await job.serveOutput(new Request('http://127.0.0.1/'))).text()

test('the output of a job can be read and served from its commit on', async () => {
  const { outbox, pool, mq, commit, relay } = await setUp()
  const added = await commit((client) => outbox.add(client, { queue: 'q' }, '', { unique: 'n' }))
  const jobs = [added, { queue: 'q', unique: 'n' }].map((which) => outbox.job(pool, mq, which))
  await expect(jobs[0]!.output({ timeoutMs: 30 }).next()).rejects.toMatchObject({ code: 'TIMEOUT' })
  await expect(jobs[0]!.output({ signal: AbortSignal.timeout(30) }).next()).rejects.toMatchObject({ code: 'ABORTED' })
  const [readers, pages] = [jobs.map((job) => job.output()), Promise.all(jobs.map(pageOf))]
  const firsts = Promise.all(readers.map((reader) => reader.next()))
  relay()
  mq.queue('q').work((job) => Promise.all([job.write('a'), job.write('b')]))
  const [first] = await firsts
  expect(await firsts).toMatchObject([{ value: { value: 'a' } }, { value: { value: 'a' } }])
  for (const reader of [...readers, jobs[0]!.output({ after: first!.value!.cursor })])
    expect([await reader.next(), await reader.next()]).toMatchObject([{ value: { value: 'b' } }, { done: true }])
  for (const page of await pages) expect(page).toMatch(/"a".*"b".*finished.*"done"/s)
})

test('a page hears that a job is unknown or was cancelled in the outbox, and resumes after a database error', async () => {
  const { outbox, pool, mq, commit } = await setUp()
  const added = await commit((client) => outbox.add(client, { queue: 'q' }, ''))
  await commit((client) => outbox.cancel(client, added))
  await expect(outbox.job(pool, mq, added).output().next()).rejects.toMatchObject({ code: 'JOB_CANCELLED' })
  expect(await pageOf(outbox.job(pool, mq, added))).toContain('finished\ndata: {"state":"cancelled"')
  expect(await pageOf(outbox.job(pool, mq, { queue: 'q', unique: 'n' }))).toContain('"NO_SUCH_JOB","retriable":false')
  const page = await pageOf(outbox.job(() => Promise.reject(new Error('password')), mq, added))
  expect([page.includes('"UNAVAILABLE","retriable":true'), page.includes('password')]).toEqual([true, false])
})

test('a reader keeps its chunks if the job is removed', async () => {
  const { outbox, pool, mq, commit, relayAll } = await setUp()
  const added = await commit((client) => outbox.add(client, { queue: 'q' }, ''))
  await relayAll()
  // Beyond the credit of a question. A smaller chunk would come together with the job's end.
  const chunk = 'x'.repeat(40_000)
  mq.queue('q').work((job) => job.write(chunk))
  await outbox.job(pool, mq, added).result()
  const reader = outbox.job(pool, mq, added).output()
  expect(await reader.next()).toMatchObject({ value: { value: chunk } })
  await mq.queue('q').job(added.id).remove()
  await expect(reader.next()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
})

test("the timeout of a wait with another cluster's client has a hint", async () => {
  const [{ outbox, pool, commit, relayAll }, other] = [await setUp(), await setUp()]
  const job = await commit((client) => outbox.add(client, { queue: 'q' }, ''))
  const timeout = () => outbox.job(pool, other.mq, job).result({ timeoutMs: 200 }).catch(String)
  expect(await timeout()).toMatch(/the job goes on$/)
  await relayAll()
  await expect.poll(timeout).toMatch(/the job goes on; .*another cluster/)
})
