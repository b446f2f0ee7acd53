import type { QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf, gate, reaches } from '../../../support/clients/job-world.js'
import { NO_JOBS, queueWorld, valuesOf } from '../../../support/clients/queue-world.js'

const HOUR_MS = 3_600_000

/** A queue whose worker fails the values in `broken`. */
async function flowWorld() {
  const world = await queueWorld()
  const [queue, broken, ran] = [world.mq.queue<string>('q'), new Set(['bad']), [] as string[]]
  queue.work((job: QueueJob<string>) => (broken.has(job.value) ? job.fail('no room') : ran.push(job.value)))
  const dead = await queue.add('bad')
  await reaches(dead, { state: 'dead' })
  return { ...world, queue, broken, ran, dead, http: admin(world.mq).jobs }
}

test('by default a parent dies of its dead child, from a client, over HTTP and after a suspension', async () => {
  const { mq, queue, ran, dead, http } = await flowWorld()
  const suspending = mq.queue('suspending')
  suspending.work((job) => job.checkpoint ?? job.suspend({ after: [dead], checkpoint: 1 }))
  const { id } = await http.addToQueue({ queue: 'q', body: 'p', after: [dead.id] })
  for (const parent of [await queue.add('p', { after: [dead] }), queue.job(id), await suspending.add('p')])
    await expect(parent.result()).rejects.toThrow(`its child ${dead.id} is dead`)
  expect(ran).toEqual([])
})

test('removing an unfinished child fails its parent, which runs only after a second removal and a retry', async () => {
  const { mq, queue, ran } = await flowWorld()
  const child = await mq.queue('idle').add('child')
  const parent = await queue.add('parent', { after: [child] })
  await child.remove()
  await expect(parent.result()).rejects.toThrow(`its child ${child.id} is cancelled`)
  await child.remove()
  await parent.retry()
  await parent.result()
  expect(ran).toEqual(['parent'])
})

test("with 'wait' a parent names its dead child, outlasts a cleanup, and runs after the child's retry", async () => {
  const { queue, broken, ran, dead, http } = await flowWorld()
  const parent = await queue.add('parent', { after: [dead], onChildFailure: 'wait' })
  expect(await queue.remove({ states: ['dead'] })).toBe(0)
  const wait = { reason: 'children', heldBy: dead.id, advice: expect.stringContaining(`jobs retry ${dead.id}`) }
  expect(await http.get(parent.id)).toMatchObject({ state: 'blocked', wait })
  broken.clear()
  await dead.retry()
  await parent.result()
  expect(ran).toEqual(['bad', 'parent'])
})

test("with 'wait' a parent runs when its dead and its expired child are removed", async () => {
  const { mq, queue, dead, http } = await flowWorld()
  const expired = await mq.queue('idle').add('late', { ttlMs: 1 })
  const { id } = await http.addToQueue({ queue: 'q', body: 'p', after: [dead.id, expired.id], onChildFailure: 'wait' })
  await reaches(expired, { state: 'cancelled' })
  await dead.remove()
  expect(await http.get(id)).toMatchObject({ state: 'blocked', wait: { heldBy: expired.id } })
  await expired.remove()
  await queue.job(id).result()
})

test("with 'fail' the ancestors die after the last child, and the retry of the first one retries the flow", async () => {
  const { queue, broken, ran, dead, http } = await flowWorld()
  const slow = await queue.add('slow', { delayMs: HOUR_MS, key: 'k' })
  const parent = await queue.add('parent', { after: [slow, dead], key: 'k' })
  const top = await queue.add('top', { after: [parent] })
  const wait = { heldBy: dead.id, willFail: true, text: expect.stringContaining('it will fail') }
  expect(await http.get(parent.id)).toMatchObject({ state: 'blocked', wait })
  await slow.runNow()
  await expect(top.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  expect(await parent.status()).toMatchObject({
    state: 'dead',
    attempt: 0,
    error: `its child ${dead.id} is dead: no room`,
  })
  broken.clear()
  await top.retry()
  await top.result()
  expect(ran).toEqual(['slow', 'bad', 'parent', 'top'])
})

test("with 'fail' a parent in a paused queue dies, frees its name, and dies again if its child does", async () => {
  const { mq, broken, dead, http } = await flowWorld()
  const [books, ran] = [mq.queue<string>('books'), [] as string[]]
  await books.pause()
  await books.add('earlier', { key: 'k' })
  const parent = await books.add('parent', { after: [dead], onChildFailure: 'fail', key: 'k', unique: 'u' })
  const next = await books.add('next', { key: 'k', unique: 'u' })
  await reaches(parent, { state: 'dead' })
  await http.retry(parent.id)
  await expect(parent.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  broken.clear()
  expect(await books.retry()).toBe(1)
  books.work(({ value }) => ran.push(value))
  await books.resume()
  await Promise.all([next.result(), parent.result()])
  expect(ran).toEqual(['earlier', 'next', 'parent'])
})

test('the retry of a parent takes 20,000 dead descendants along', async () => {
  const { mq } = await queueWorld()
  const [rows, parts] = [mq.queue('rows'), mq.queue('parts')]
  const values = Array.from({ length: 10_000 }, (_, value) => ({ value }))
  const addPart = async () => parts.add('part', { after: await rows.addAll(values) })
  const top = await parts.add('top', { after: [await addPart(), await addPart()] })
  const worker = rows.work((job) => job.fail('down'), { concurrency: 500 })
  worker.on('dead', () => {})
  await expect(top.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  await worker.close()
  await top.retry()
  expect([await rows.counts(), await parts.counts()]).toEqual([
    { ...NO_JOBS, queued: 20_000 },
    { ...NO_JOBS, blocked: 3 },
  ])
})

test('a cancelled flow spares a job that an earlier add has only duplicated', async () => {
  const queue = (await queueWorld()).mq.queue<string>('idle')
  const add = (unique: string) => queue.add(unique, { unique })
  const [foreign, own] = [await add('foreign'), await add('own')]
  const parent = await queue.add('parent', { after: [own, await add('foreign'), await add('own')] })
  await parent.cancel({ children: true })
  await reaches(own, { state: 'cancelled' })
  expect(await foreign.status()).toMatchObject({ state: 'queued' })
})

test('over HTTP the cancelled flow of a failing parent spares its duplicates', async () => {
  const { mq, dead, http } = await flowWorld()
  const queue = mq.queue<string>('idle')
  const [foreign, own] = [await queue.add('foreign'), await queue.add('own')]
  const parent = { queue: 'idle', body: 'p', duplicates: [foreign.id], onChildFailure: 'fail' } as const
  await expect(http.addToQueue({ ...parent, after: [own.id] })).rejects.toThrow('name it in after too')
  const job = queue.job((await http.addToQueue({ ...parent, after: [own.id, foreign.id, dead.id] })).id)
  expect(await job.get()).toMatchObject({ state: 'blocked', value: 'p' })
  await job.cancel({ children: true })
  await reaches(own, { state: 'cancelled' })
  expect(await foreign.status()).toMatchObject({ state: 'queued' })
})

test('an erasure finds a parent that a child has failed twice', async () => {
  const { mq, queue, dead } = await flowWorld()
  const parent = await queue.add('parent', { after: [dead], onChildFailure: 'fail', key: 'ann' })
  await reaches(parent, { state: 'dead' })
  await parent.retry()
  await reaches(parent, { state: 'dead' })
  await admin(mq).messages.erase({ filter: '$queues/q', key: 'ann' })
  await expect(parent.get()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
})

test("'fail' holds for the job of a group", async () => {
  const { group, work, dead } = await flowWorld()
  work(() => 'ran')
  const parent = await group.add('t', 'parent', { after: [dead], onChildFailure: 'fail' })
  await expect(parent.result()).rejects.toThrow(`its child ${dead.id} is dead`)
})

test('a queued parent is blocked while its child is retried', async () => {
  const { mq, queue, dead } = await flowWorld()
  const parent = await mq.queue('idle').add('parent', { after: [dead], onChildFailure: 'run' })
  await reaches(parent, { state: 'queued' })
  await queue.pause()
  await dead.retry()
  await reaches(parent, { state: 'blocked' })
  await queue.resume()
  await reaches(parent, { state: 'queued' })
})

test.each([
  ['cancel', 'client'],
  ['cancel', 'HTTP'],
  ['remove', 'client'],
  ['remove', 'HTTP'],
] as const)('%s by %s ends a flow over queues, except what another parent needs', async (action, door) => {
  const { mq, queue, dead, http } = await flowWorld()
  const [idle, busy, aborted] = [mq.queue('idle'), mq.queue('busy'), gate()]
  busy.work(({ signal }) => {
    signal.addEventListener('abort', aborted.open)
    return aborted.opened
  })
  const running = await busy.add('running')
  await reaches(running, { state: 'inWork' })
  const tx = mq.transaction()
  const leaf = tx.add(idle, 'leaf', { dedupeId: 'leaf' })
  const shared = tx.add(idle, 'shared', { after: [tx.add(idle, 'below shared')] })
  const middle = tx.add(idle, 'middle', { after: [leaf, dead, running, shared], onChildFailure: 'run' })
  const top = tx.add(idle, 'top', { after: [leaf, middle], unique: 'top' })
  tx.add(idle, 'other', { after: [shared] })
  await tx.commit()
  await (door === 'HTTP' ? http[action](top.id, { children: true }) : idle.find('top')[action]({ children: true }))
  await aborted.opened
  const kept = Number(action === 'cancel')
  expect(await idle.counts()).toEqual({ ...NO_JOBS, queued: 1, blocked: 2, cancelled: 3 * kept })
  expect(await queue.counts()).toEqual({ ...NO_JOBS, dead: kept })
  await expect.poll(() => busy.counts()).toEqual({ ...NO_JOBS, cancelled: kept })
  expect((await idle.add('again', { dedupeId: 'leaf' })).isDuplicate).toBe(action === 'cancel')
})

test('a failing parent cancels the rest of its flow', async () => {
  const { queue, dead } = await flowWorld()
  const slow = await queue.add('slow', { delayMs: HOUR_MS })
  const parent = await queue.add('parent', { after: [slow, dead], onChildFailure: 'fail' })
  expect([await parent.cancel({ children: true }), await parent.cancel({ children: true })]).toEqual([true, false])
  await expect(slow.result()).rejects.toThrow('its parent was cancelled')
})

test('wrong options of flows are refused with advice', async () => {
  const { queue, dead, http } = await flowWorld()
  await expect(queue.add('x', { onChildFailure: 'wait' })).rejects.toThrow('an option of their parent')
  await expect(http.addToQueue({ queue: 'q', body: 'x', onChildFailure: 'fail' })).rejects.toThrow('is for a parent')
  await expect(queue.add('x', { after: [dead], onChildFailure: 'stop' as never })).rejects.toThrow('wait')
  await expect(queue.add('x', { failParentOnFailure: true } as never)).rejects.toThrow('by default a parent fails')
  await expect(dead.remove({ children: 'yes' as never })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

test('finished jobs are listed by their end, over several pages', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue<number>('q')
  const values = Array.from({ length: 520 }, (_, i) => i + 1)
  const [first, ...others] = await queue.addAll([0, ...values].map((value) => ({ value })))
  await Promise.all(others.map((job) => job.cancel()))
  await broker.moveClock(1_000)
  await first!.cancel()
  for (const order of ['oldest', 'newest'] as const) {
    const query = { states: ['cancelled'], sortBy: 'ended', order } as const
    const wanted = order === 'oldest' ? [...values, 0] : [0, ...values.toReversed()]
    expect(await valuesOf(queue.jobs(query))).toEqual(wanted)
    const ids = wanted.map((value) => (others[value - 1] ?? first!).id)
    expect((await allOf(admin(mq).jobs.list({ queue: 'q', ...query }))).map(({ id }) => id)).toEqual(ids)
    expect(await queue.page({ ...query, skip: 1, limit: 1 })).toMatchObject({ total: 521, jobs: [{ id: ids[1] }] })
  }
  await expect(queue.page({ sortBy: 'ended' })).rejects.toThrow('only finished jobs')
})
