import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { allOf, gate, reaches, startJobWorld } from '../../../support/clients/job-world.js'
import { collectWarnings } from '../../../support/clients/warnings.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

test('watch() begins with the present progress and ends with the end, and progress outlives a crash but is not stored', async () => {
  const { broker, mq, group, work } = await startJobWorld()
  const { opened, open } = gate()
  const warnings = collectWarnings()
  work(async (message) => {
    for (let page = 1; page <= 10_000; page++) {
      message.progress({ page })
      if (page % 1000 === 0) await new Promise(setImmediate)
    }
    message.progress('x'.repeat(1024))
    await opened
  })
  const job = await group.add('t', 'a')
  await reaches(job, { progress: { page: 10_000 } })
  expect(warnings).toEqual([expect.stringContaining('1024 bytes')])
  expect((await mq.publish('u', 'x')).offset).toBeLessThan(20)
  await broker.crash()
  await broker.start()
  await reaches(job, { progress: { page: 10_000 } })
  const watch = job.watch()
  expect((await watch.next()).value).toMatchObject({ state: 'inWork', attempt: 1, progress: { page: 10_000 } })
  open()
  expect(await allOf(watch)).toMatchObject([{ state: 'done', progress: undefined }])
})

test('a running job is stopped from another client, keeps its key until the handler ends, and is not retried', async () => {
  const { group, work, events } = await startJobWorld()
  const { opened, open } = gate()
  const started: string[] = []
  let reason: unknown
  work(
    async ({ text, signal }) => {
      started.push(text)
      if (text !== 'a') return
      await once(signal, 'abort')
      reason = signal.reason
      await opened
      throw reason
    },
    { concurrency: 3, orderBy: 'key' },
  )
  const [job, next] = await Promise.all(['a', 'b'].map((value) => group.add('t', value, { key: 'k' })))
  await expect.poll(() => started).toEqual(['a'])
  expect(await Promise.all([job!.cancel(), job!.cancel()])).toEqual([true, false])
  await expect(job!.result()).rejects.toMatchObject({ code: 'JOB_CANCELLED' })
  await expect.poll(() => reason).toMatchObject({ code: 'JOB_CANCELLED' })
  await group.add('t', 'other key')
  await expect.poll(() => events).toEqual(['completed other key'])
  expect(started).toEqual(['a', 'other key'])
  open()
  await next!.result()
  await expect.poll(() => events).toEqual(['completed other key', 'cancelled a', 'completed b'])
  expect(await next!.cancel()).toBe(false)
})

test('if cancelling and finishing meet, both sides are told the same', async () => {
  const { other, group } = await startJobWorld()
  const loop = await other.subscribe('t', { group: 'g' })
  const seen = new Set<boolean>()
  for (let i = 0; i < 24; i++) {
    const job = await group.add('t', i)
    const message = (await loop.next()).value!
    const finish = () => (i % 2 ? message.ack({ result: i }) : other.transaction().ack(message, { result: i }).commit())
    // On one connection the order of the packets decides; on two, either may be first.
    const cancel = () => (i % 8 < 4 ? group : other.group('g')).job(job.id).cancel()
    const cancelling = i % 4 < 2 ? cancel() : new Promise(setImmediate).then(cancel)
    const ends = [finish().then(() => i), job.result()].map((each) => each.catch(({ code }) => code))
    const end = (await cancelling) ? 'JOB_CANCELLED' : i
    expect(await Promise.all(ends), `round ${i}`).toEqual([end, end])
    expect(message.isSettled).toBe(true)
    seen.add(await cancelling)
  }
  expect(seen.size).toBe(2)
  await expect.poll(() => group.inWork()).toEqual([])
})

test('a cancelled job whose transaction is refused is settled, and nothing of the transaction is stored', async () => {
  const { other, group, work, events } = await startJobWorld()
  let part: { id: string } | undefined
  work(async (message) => {
    const tx = other.transaction().ack(message)
    part = tx.add('parts', 'u', 'part')
    void other.group('g').job(message.jobId!).cancel()
    await tx.commit()
  })
  await group.add('t', 'a')
  await expect.poll(() => events).toEqual(['cancelled a'])
  await expect.poll(() => group.inWork()).toEqual([])
  await expect(other.group('parts').job(part!.id).status()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
})

test('a worker reports a job as cancelled if the cancellation passes its acknowledgement', async () => {
  const { other, group, work, events } = await startJobWorld()
  work((message) => {
    void other.group('g').job(message.jobId!).cancel()
    return message.text === 'acks' ? message.ack() : 7
  })
  await Promise.all([group.add('t', 'acks'), group.add('t', 'returns')])
  await expect.poll(() => events).toEqual(['cancelled acks', 'cancelled returns'])
})

test('a worker that comes back after a crash of the broker is notified of a cancellation that it has missed', async () => {
  const { broker, group, work, events } = await startJobWorld()
  work(({ signal }) => once(signal, 'abort'))
  const job = await group.add('t', 'a')
  await reaches(job, { state: 'inWork', attempt: 1 })
  await broker.crash()
  const cancelling = job.cancel()
  await broker.start()
  expect(await cancelling).toBe(true)
  await expect.poll(() => events).toEqual(['cancelled a'])
})

test('a cancelled job or message that has not started never runs, also if it is delayed', async () => {
  const { broker, mq, group, work, events } = await startJobWorld()
  const { opened, open } = gate()
  await work(() => opened).ready
  await reaches(await group.add('t', 'first'), { state: 'inWork' })
  const jobs = await Promise.all([group.add('t', 'queued'), group.add('t', 'delayed', { delayMs: 60_000 })])
  for (const job of jobs) expect(await job.cancel()).toBe(true)
  expect(await group.cancel((await mq.publish('t', 'plain')).offset)).toBe(1)
  broker.moveClock(60_000)
  open()
  await group.add('t', 'last', { delayMs: 1 })
  await expect.poll(() => events).toEqual(['completed first', 'completed last'])
})

test('progress, signal, result, results() and jobId work in a thread', async () => {
  const { group, work, events } = await startJobWorld()
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(
    file,
    `import { once } from 'node:events'
    export default async (message) => {
      if (message.text === 'computes') for (let i = 1; ; i++) if (i <= 100_000) message.progress(i)
      if (message.text === 'waits') return message.progress('waiting'), once(message.signal, 'abort')
      if (message.text === 'function') return () => {}
      if (message.text === 'acks') return message.ack({ result: 'acked' })
      const ends = []
      for await (const child of message.results()) ends.push(child.code ?? child.result ?? child.state)
      return { id: message.jobId, ends, method() {} }
    }`,
  )
  work(file)
  const jobs = await Promise.all(['computes', 'waits', 'function', 'acks'].map((value) => group.add('t', value)))
  const parent = await group.add('t', 'joins', { after: jobs, onChildFailure: 'run' })
  for (const [i, progress] of [100_000, 'waiting'].entries()) {
    await reaches(jobs[i]!, { progress })
    await jobs[i]!.cancel()
  }
  const ends = ['cancelled', 'cancelled', 'INVALID_ARGUMENT', 'acked']
  expect(await parent.result()).toEqual({ id: parent.id, ends })
  expect(events.slice(0, 2)).toEqual(['cancelled computes', 'cancelled waits'])
  expect(await jobs[2]!.status()).toMatchObject({ state: 'done', attempt: 1, code: 'INVALID_ARGUMENT' })
})
