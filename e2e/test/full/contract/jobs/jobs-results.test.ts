import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gate, reaches, startJobWorld } from '../../../support/clients/job-world.js'

test('a job that ends before the caller begins to wait gives its result, to any client and after a crash', async () => {
  const { broker, other, group, work } = await startJobWorld()
  const job = await group.add('t', 'a', { unique: 'first' })
  work(({ text, jobId }) => ({ text, jobId }))
  await reaches(job, { id: job.id, state: 'done', attempt: 1, error: null, topic: 't', at: expect.any(Date) })
  await broker.crash()
  await broker.start()
  const result = { text: 'a', jobId: job.id }
  expect(await job.result()).toEqual(result)
  expect(await other.group('g').job(job.id).result()).toEqual(result)
  expect(await other.group('g').find('first').result()).toEqual(result)
  expect((await group.find('first')).id).toBe(job.id)
})

test('a wait outlasts requestTimeoutMs, a cut connection and a restart, and a result of the outage is sent later', async () => {
  const { broker, group, work, events } = await startJobWorld({}, { requestTimeoutMs: 1000 })
  const { opened, open } = gate()
  work(() => opened.then(() => 7))
  const job = await group.add('t', 'a')
  const result = job.result()
  await reaches(job, { state: 'inWork' })
  await expect(job.result({ timeoutMs: 1200 })).rejects.toThrow('within 1200 ms; the job goes on')
  broker.dropConnections()
  await broker.stop()
  open()
  await broker.start()
  expect(await result).toBe(7)
  await expect.poll(() => events).toEqual(['completed a'])
})

test('a wait ends with its signal or with the client, and does not keep close() waiting', async () => {
  const { mq, group } = await startJobWorld()
  const job = await group.add('t', 'a')
  const abort = new AbortController()
  const codes = [job.result({ signal: abort.signal }), job.result()].map((each) => each.catch(({ code }) => code))
  await expect(job.result({ timeoutMs: 0 })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  await job.status()
  abort.abort()
  await mq.close({ timeoutMs: Number.POSITIVE_INFINITY })
  expect(await Promise.all(codes)).toEqual(['ABORTED', 'CLOSED'])
})

test('thousands of callers wait at once on one connection', async () => {
  const { group, work } = await startJobWorld()
  const values = Array.from({ length: 5000 }, (_, i) => i)
  const jobs = await Promise.all(values.map((value) => group.add('t', value)))
  const results = Promise.all(jobs.map((job) => job.result()))
  await jobs[0]!.status()
  work(({ value }) => value, { concurrency: 100 })
  expect(await results).toEqual(values)
})

test('a result stays for keepMs, and then its id is as unknown as any other', async () => {
  const { broker, group, work } = await startJobWorld()
  work(() => 7)
  const job = await group.add('t', 'a', { keepMs: 600_000 })
  await job.result()
  broker.moveClock(300_000)
  expect(await job.result()).toBe(7)
  broker.moveClock(600_000)
  await expect.poll(() => job.result().catch(({ code }) => code)).toBe('NO_SUCH_JOB')
  for (const unknown of [group.job('0'.repeat(24)), group.job('x'.repeat(1000)), group.find('none')])
    for (const call of [
      () => unknown.result(),
      () => unknown.status(),
      () => unknown.cancel(),
      () => unknown.watch().next(),
    ])
      await expect(call()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
})

test('a job that is removed while a caller waits ends, and the caller learns why', async () => {
  const { mq, group } = await startJobWorld()
  const failure = (await group.add('t', 'a')).result().catch((error) => error)
  await admin(mq).topics.delete('t')
  expect(await failure).toMatchObject({ code: 'JOB_CANCELLED', message: expect.stringMatching(/cancelled: .+/) })
})

test('an id outlives a delay, retries and a redrive, and a waiter is rejected only after the last attempt', async () => {
  const { broker, mq, group, work } = await startJobWorld()
  const ids: unknown[] = []
  const worker = work(
    ({ jobId }) => {
      if (ids.push(jobId) <= 2) throw Object.assign(new Error(`failure ${ids.length}`), { code: 'E_PRINTER' })
      return 7
    },
    { maxAttempts: 2 },
  )
  await worker.ready
  const job = await group.add('t', 'a', { delayMs: 3_600_000 })
  const failure = job.result().catch((error) => error)
  expect(await job.status()).toMatchObject({ state: 'delayed', attempt: 0 })
  broker.moveClock(3_600_000)
  const cause = { message: expect.stringContaining('failure 2'), code: 'E_PRINTER' }
  expect(await failure).toMatchObject({ code: 'JOB_DEAD', cause })
  await admin(mq).groups.redrive('g')
  await reaches(job, { state: 'done' })
  expect(await job.result()).toBe(7)
  expect(ids).toEqual([job.id, job.id, job.id])
})

test('a result comes back as any published value does', async () => {
  const { group, work } = await startJobWorld()
  const results = [2n ** 60n, new Uint8Array([1, 2]), 'text', '', 0, false, null, undefined, { at: new Date(5) }]
  work(({ value }) => results[value as number])
  const jobs = await Promise.all(results.map((_, i) => group.add('t', i)))
  const got = await Promise.all(jobs.map((job) => job.result()))
  expect(got.map((each) => (each instanceof Uint8Array ? Uint8Array.from(each) : each))).toEqual(results)
})

test('a job whose result cannot be stored is done, and results of the largest size fit into their packets', async () => {
  const { group, work, events } = await startJobWorld({ options: { 'message-bytes-max': '100KiB' } })
  const circle = { parts: [] as unknown[] }
  circle.parts.push(circle)
  const results = [circle, 'x'.repeat(200_000), ...Array.from({ length: 20 }, () => 'x'.repeat(100_000))]
  const [circular, large, ...others] = await Promise.all(results.map((_, i) => group.add('t', String(i))))
  work(({ text }) => results[Number(text)], { concurrency: 30 })
  const path = expect.stringContaining('result.parts[0]')
  await expect(circular!.result()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', retriable: false, message: path })
  await expect(large!.result()).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
  expect(await large!.status()).toMatchObject({ state: 'done', attempt: 1, code: 'MESSAGE_TOO_LARGE' })
  for (const job of others) expect(await job.result()).toHaveLength(100_000)
  await expect.poll(() => events.toSorted()).toEqual(results.map((_, i) => `completed ${i}`).sort())
})

test.for(['ack', 'transaction'])('%s finishes a job whose result cannot be stored', async (how) => {
  const { mq, other, group, work, events } = await startJobWorld()
  const [options, next] = [{ result: Symbol() }, await mq.subscribe('next')]
  work(async (message) => {
    if (how === 'ack') await message.ack(options).then(() => other.publish('next', 'sent'))
    else await other.transaction().publish('next', 'sent').ack(message, options).commit()
  })
  const job = await group.add('t', 'x')
  await expect(job.result()).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining('is done, but has no result'),
  })
  expect([(await job.status()).state, (await next.next()).value!.text]).toEqual(['done', 'sent'])
  await expect.poll(() => events).toEqual(['completed x'])
})

test('a loop and a transaction give a result with the acknowledgement, and passed-on headers make no job', async () => {
  const { other, group } = await startJobWorld()
  const loop = await other.subscribe('t', { group: 'g' })
  const jobs = await Promise.all([group.add('t', 'a'), group.add('t', 'b', { headers: { by: 'me' } })])
  await (await loop.next()).value!.ack({ result: 1 })
  const second = (await loop.next()).value!
  await other.transaction().publish('t', 'c', { headers: second.headers }).ack(second, { result: 2 }).commit()
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([1, 2])
  const plain = (await loop.next()).value!
  expect([plain.jobId, plain.headers]).toEqual([undefined, { by: 'me' }])
  plain.progress(() => 'not looked at')
  expect(await plain.results().next()).toMatchObject({ done: true })
  await plain.ack({ result: 3 })
})
