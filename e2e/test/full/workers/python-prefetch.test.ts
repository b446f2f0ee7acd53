import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { pythonScene, resultOf } from '../../support/workers/python-scene.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

const numbers = (count: number) => Array.from({ length: count }, (_, i) => i)

interface Outcome {
  readonly outcome: string
  readonly delayMs?: number
}

const isReturn = ({ outcome, delayMs }: Outcome) => outcome === 'returned' && delayMs === undefined

interface Exchange {
  readonly route: string
  readonly asked: { prefetch?: number; items?: Outcome[] }
  answer?: { items: { value: string; startWithinMs?: number }[] }
}

/** Stands between a worker and the broker. It notes their requests, and can keep answers from the worker. */
async function relay() {
  const seen = { url: '', exchanges: [] as Exchange[], hides: (_: Exchange) => false }
  const pass = async (request: IncomingMessage, response: ServerResponse) => {
    const body = await text(request)
    const exchange: Exchange = { route: request.url!.split('/').at(-1)!, asked: JSON.parse(body || '{}') }
    seen.exchanges.push(exchange)
    const headers = { 'content-type': 'application/json' }
    const answer = await fetch(broker.httpUrl + request.url, { method: request.method!, headers, body: body || null })
    exchange.answer = (await answer.json()) as NonNullable<Exchange['answer']>
    if (!seen.hides(exchange)) response.writeHead(answer.status, headers).end(JSON.stringify(exchange.answer))
  }
  // The broker stops while a poll of the last test still waits.
  const server = createServer((request, response) => pass(request, response).catch(() => response.destroy()))
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return Object.assign(seen, { url: `127.0.0.1:${(server.address() as AddressInfo).port}` })
}

/** A worker that has run quick jobs, so that its next request prefetches. */
async function warmWorker(options = '') {
  const [{ mq, queue: named, work }, seen] = [await pythonScene(broker), await relay()]
  const queue = mq.queue(named.name, { maxAttempts: 3, ackTimeoutMs: 3_000 })
  const add = (values: readonly string[]) => queue.addAll(values.map((value) => ({ value })))
  const worker = work(options, '', seen.url)
  const isWarm = async () => {
    await Promise.all((await add(Array(50).fill('0'))).map((job) => job.result()))
    const last = seen.exchanges.findLast(({ route }) => route === 'take')
    return last?.answer === undefined && (last?.asked.prefetch ?? 0) >= 5
  }
  await expect.poll(isWarm).toBe(true)
  const prefetched = () =>
    seen.exchanges
      .flatMap(({ route, answer }) => (route === 'take' ? (answer?.items ?? []) : []))
      .flatMap(({ value, startWithinMs }) => (startWithinMs === undefined ? [] : value))
  seen.exchanges.splice(
    0,
    seen.exchanges.findLastIndex(({ route }) => route === 'take'),
  )
  return { queue, add, work, worker, seen, prefetched }
}

test('jobs start once and in order, although slow ones make the worker return those that it has prefetched', async () => {
  const { add, worker, seen } = await warmWorker()
  const jobs = await add(numbers(150).map((i) => `print(${i}) or time.sleep(${i % 50 ? 0 : 0.25}) or job.attempt`))
  expect(new Set(await Promise.all(jobs.map((job) => job.result())))).toEqual(new Set([1]))
  await expect.poll(() => worker.stdout).toBe(`${numbers(150).join('\n')}\n`)
  expect(seen.exchanges.flatMap(({ asked }) => asked.items ?? []).some(isReturn)).toBe(true)
})

test('an idle worker gets the jobs that wait behind a long one', async () => {
  const { add, work, prefetched } = await warmWorker()
  const [, ...jobs] = await add(['job.stop.wait()', 'job.attempt', 'job.attempt'])
  await expect.poll(prefetched).toHaveLength(2)
  work()
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([1, 1])
})

test('a child that reads nothing does not block its parent', async () => {
  const { queue, start } = await pythonScene(broker)
  const worker = start(`def run(job): return os.getpid()
if __name__ == '__main__': queue.work(run, concurrency=500, close_timeout=0)`)
  const child = (await resultOf(queue, 0)) as number
  process.kill(child, 'SIGSTOP')
  await queue.addAll(Array(400).fill({ value: 'x'.repeat(4_000) }))
  await expect.poll(async () => (await queue.counts()).queued).toBe(0)
  process.kill(child, 'SIGCONT')
  await expect.poll(async () => (await queue.counts()).done).toBe(401)
  expect(worker.stderr).toBe('')
})

test('a handler that pauses the queue makes its worker return all prefetched jobs', async () => {
  const { add, seen } = await warmWorker()
  await add(['job.postpone(delay_ms=600_000, whole_queue=True)', ...Array(5).fill('0')])
  const returned = () => seen.exchanges.map(({ asked }) => asked.items ?? []).find((items) => items.some(isReturn))
  await expect.poll(returned).toHaveLength(5)
})

test('a prefetched job that runs for long is shown as running, and loses its attempt with its worker', async () => {
  const { add, work, worker, prefetched } = await warmWorker()
  const [, job] = await add(['0', 'job.attempt if job.attempt > 1 else job.stop.wait()'])
  await expect.poll(() => job!.status()).toMatchObject({ state: 'inWork', attempt: 1 })
  expect(prefetched()).toHaveLength(1)
  worker.kill('SIGKILL')
  work()
  expect(await job!.result()).toBe(2)
})

test('the jobs that a killed worker has prefetched lose no attempt', async () => {
  const { add, work, worker, seen, prefetched } = await warmWorker()
  seen.hides = ({ route }) => route === 'take'
  const [, ...jobs] = await add(Array(4).fill('job.attempt'))
  await expect.poll(prefetched).toHaveLength(3)
  worker.kill('SIGKILL')
  work()
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([1, 1, 1])
})

test('a prefetched job can write output, save a checkpoint and suspend at once', async () => {
  const { add, prefetched } = await warmWorker()
  const steps = "(job.write('a'), job.save_checkpoint(1), job.suspend(children=[queue.prepare('2')])) and None"
  const [, job] = await add(['0', `[child.result for child in job.results()] if job.checkpoint else ${steps}`])
  expect(await job!.result()).toEqual([2])
  expect(prefetched()[0]).toContain(steps)
})

test('an outcome does not wait for the answer to the one before, and no job starts while outcomes cannot leave', async () => {
  const { add, worker, seen } = await warmWorker()
  const isOutcome = ({ asked }: Exchange) => asked.items?.[0]?.outcome === 'done'
  const before = seen.exchanges.filter(isOutcome).length
  seen.hides = isOutcome
  await add(Array(100).fill("print('ran') or time.sleep(0.005)"))
  const sent = () => seen.exchanges.filter(isOutcome).slice(before)
  await expect.poll(() => sent().length).toBeGreaterThanOrEqual(8)
  // The worker sends a request again if it gets no answer.
  await expect.poll(() => sent().length).toBeGreaterThan(8)
  const stored = sent()
    .slice(0, 8)
    .flatMap(({ asked }) => asked.items!)
  expect(worker.stdout.split('ran').length - 1).toBeLessThanOrEqual(stored.length + 2)
})
