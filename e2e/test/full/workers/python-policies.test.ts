import { expect, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { pythonScene } from '../../support/workers/python-scene.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

const WORK = "if __name__ == '__main__': queue.work(close_timeout=0)"

test('retry_for, FailJob and RetryJob decide which errors are retried, and a misfit always is', async () => {
  const { queue, start } = await pythonScene(broker)
  await queue.set({ maxAttempts: 2, retry: { delaysMs: [0] } })
  start(`@queue.task(retry_for=(OSError, gomq.FailJob))
def picky(error: str): raise eval(error)
@queue.task
async def plain(error: str): raise eval(error)
${WORK}`)
  for (const [kind, error, attempt] of [
    ['picky', 'ConnectionError()', 2],
    ['picky', 'KeyError()', 1],
    ['picky', "gomq.FailJob('no user')", 1],
    ['picky', 'gomq.RetryJob()', 2],
    ['picky', 5, 2],
    ['plain', 'KeyError()', 2],
    ['plain', "gomq.FailJob('no user')", 1],
  ] as const) {
    const job = await queue.add({ error }, { kind })
    await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
    expect(await job.status(), `${kind} ${error}`).toMatchObject({ attempt })
  }
  const later = await queue.add({ error: 'gomq.RetryJob(delay_ms=3_600_000)' }, { kind: 'picky' })
  await expect.poll(() => later.status()).toMatchObject({ state: 'retrying', attempt: 1 })
  expect(Number((await later.status()).at)).toBeGreaterThan(Date.now() + 3_000_000)
})

test('an error outside retry_for does not kill a job that is being handed over', async () => {
  const { queue, start } = await pythonScene(broker)
  await queue.set({ maxAttempts: 2 })
  const worker = start(`@queue.task(retry_for=OSError)
def export():
    try: print('begun', flush=True); time.sleep(600)
    finally: raise KeyError()
${WORK}`)
  const job = await queue.add({}, { kind: 'export' })
  await expect.poll(() => worker.stdout).toContain('begun')
  worker.kill('SIGTERM')
  await worker.exitCode
  expect(await job.status()).toMatchObject({ state: 'queued' })
})

test("a task's max_attempts leaves the queue's interruptions alone", async () => {
  const { queue, start } = await pythonScene(broker)
  await queue.set({ maxAttempts: 5, maxInterruptions: 3, ackTimeoutMs: 1000, retry: { delaysMs: [0] } })
  const job = await queue.add({}, { kind: 'export' })
  const work = (end: string) =>
    start(`@queue.task(max_attempts=1, takes_job=True)
def export(job): print(job.attempt, job.max_attempts, flush=True); ${end}
${WORK}`)
  for (const [signal, line] of [
    ['SIGKILL', '1 1\n'],
    ['SIGTERM', '2 2\n'],
  ] as const) {
    const worker = work('time.sleep(600)')
    await expect.poll(() => worker.stdout).toBe(line)
    worker.kill(signal)
    await worker.exitCode
  }
  work('1 / 0')
  await expect(job.result()).rejects.toThrow('ZeroDivisionError')
})

test('a chord over two queues is stored whole or not at all, and a duplicate adds no parts', async () => {
  const { run } = await pythonScene(broker)
  const lines = await run(`import threading
pages = gomq.Queue(queue._transport, 30, queue.name + '-pages', {'maxAttempts': 3})
@pages.task(takes_job=True)
def read(job, page: int): return page * job.max_attempts
@queue.task(takes_job=True)
def finish(job): return [child.result for child in job.results()]
async def gather(chord): return await asyncio.gather(finish.enqueue_async(), chord.enqueue_async())
if __name__ == '__main__':
    chord = finish.using(unique='book', after=[read.prepare(2), read.enqueue(1), read.prepare(3)])
    attempt(chord.using(priority=99).enqueue)
    attempt(lambda: queue.add_all([chord.prepare()]))
    job = asyncio.run(gather(chord))[1]
    print(chord.enqueue().id == job.id, pages.counts()['queued'])
    threading.Thread(target=gomq.work, args=[queue, pages], daemon=True).start()
    print(finish.job(job.id).result())`)
  expect(lines).toEqual([
    expect.stringMatching(/^InvalidValueError.*priority/),
    expect.stringMatching(/^TypeError.*by itself/),
    'True 3',
    '[3, 6, 9]',
  ])
})

test('a program pauses a queue, lists the steps of a job, and retries it from one', async () => {
  const { run } = await pythonScene(broker)
  const lines = await run(`import threading
@queue.task(takes_job=True, max_attempts=1)
def ship(job):
    for name in ('pay', 'pack'): job.step(name, lambda: print(name, flush=True) or name.upper())
    raise KeyError()
def die(job):
    try: job.result()
    except gomq.JobDeadError: print('dead', flush=True)
if __name__ == '__main__':
    threading.Thread(target=queue.work, daemon=True).start()
    die(job := ship.enqueue())
    print([(step.name, step.kind, step.result) for step in asyncio.run(ship.job_async(job.id).steps())], flush=True)
    job.retry(from_step='pack')
    die(job)
    queue.pause()
    print(queue.retry(kind='other'), queue.retry(kind='ship'), flush=True)
    attempt(lambda: job.result(timeout=0.5))
    queue.resume()
    die(job)`)
  expect(lines).toEqual([
    ...['pay', 'pack', 'dead', "[('pay', 'step', 'PAY'), ('pack', 'step', 'PACK')]", 'pack', 'dead', '0 1'],
    expect.stringMatching(/^WaitTimeoutError.*queued/),
    'dead',
  ])
})

test('a worker stores the schedule that a task declares, and fails if the broker refuses it', async () => {
  const { start } = await pythonScene(broker)
  const work = (when: string) =>
    start(`@queue.task(schedule=${when}, tenant='ann')
def tick(): print(gomq.current_job().tenant, flush=True)
${WORK}`)
  const worker = work("{'every_ms': 1000}")
  await expect.poll(() => worker.stdout).toContain('ann')
  const wrong = work("{'cron': 'never'}")
  expect([await wrong.exitCode, wrong.stderr]).toEqual([1, expect.stringContaining('InvalidValueError')])
})
