import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { isRunning, pythonScene, resultOf } from '../../support/workers/python-scene.js'
import { skipWithoutPython, type WorkerProcess } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

const STEPS = `import contextlib, socket, threading
def say(*words): os.write(1, (' '.join(map(str, words)) + '\\n').encode())
def wait_for(path):
    while not os.path.exists(path): time.sleep(0.01)
def spin():
    while True: pass
def cleaning_up(step):
    try:
        say('begun')
        step()
    except gomq.JobStopped as stop:
        say('stopped:', stop)
        raise
    finally:
        time.sleep(0.1)
        say('cleaned up')
def deaf(step):
    say('deaf', os.getpid())
    with contextlib.suppress(gomq.JobStopped): step()
    step()
@contextlib.contextmanager
def around(job):
    try: yield
    finally:
        time.sleep(0.1)
        say('around ended')`

/** Also has a file that handlers can wait for. */
async function scene() {
  const gate = join(temporaryDirectory(), 'gate')
  return { ...(await pythonScene(broker)), gate, wait: `wait_for('${gate}')`, open: () => writeFileSync(gate, '') }
}

const said = (worker: WorkerProcess, text: string) => expect.poll(() => worker.stdout).toContain(text)
const countOf = (worker: WorkerProcess, word: string) => worker.stdout.split(word).length - 1
const deafPidOf = (worker: WorkerProcess) => Number(/deaf (\d+)/.exec(worker.stdout)![1])

test.for([
  'spin()',
  'time.sleep(999)',
  '(pair := socket.socketpair())[0].recv(1)',
  '__import__("queue").Queue().get()',
  'queue.add(0, delay_ms=999_000).result()',
  '[job.progress(1) for _ in iter(int, 1)]',
  'job.stop.is_set() or time.sleep(999)',
])('a time limit interrupts %s, and finally and around run to their end', async (step) => {
  const { queue, work } = await scene()
  const worker = work('around=around, timeout=1', STEPS)
  await expect(resultOf(queue, `cleaning_up(lambda job=job: ${step})`)).rejects.toThrow('within 1000 ms')
  await said(worker, 'around ended')
  expect(worker.stdout).toBe('begun\nstopped: the handler did not end within 1000 ms\ncleaned up\naround ended\n')
  expect(worker.stderr).not.toMatch(/killed|Traceback/)
})

test('cancelled handlers in threads clean up, and their neighbour goes on', async () => {
  const { queue, work, wait, open } = await scene()
  const worker = work('concurrency=4', STEPS)
  const step = { value: `cleaning_up(lambda: ${wait})` }
  const [neighbour, ...cancelled] = await queue.addAll(Array(4).fill(step))
  await expect.poll(() => countOf(worker, 'begun')).toBe(4)
  for (const job of cancelled) await job.cancel()
  await expect.poll(() => countOf(worker, 'cleaned up')).toBe(3)
  expect(worker.stdout.match(/stopped: .*cancel/g)).toHaveLength(3)
  open()
  await neighbour!.result()
  expect([countOf(worker, 'begun'), worker.stderr]).toEqual([4, ''])
})

test('a cancellation interrupts a handler whose own report has heard of it first', async () => {
  const { queue, work, wait, open } = await scene()
  const worker = work('', `${STEPS}\nimport gomq._leases; gomq._leases._EXTEND_SECONDS = 999`)
  await queue.set({ ackTimeoutMs: 3_600_000 })
  const job = await queue.add(`cleaning_up(lambda job=job: [${wait}, job.write(1), time.sleep(999)])`)
  await said(worker, 'begun')
  await job.cancel()
  open()
  await said(worker, 'cleaned up')
})

test('a handler that is handed over cleans up', async () => {
  const { queue, work } = await scene()
  const worker = work('close_timeout=0', `${STEPS}\nimport gomq._worker; gomq._worker._EXIT_SECONDS = 60`)
  const job = await queue.add('cleaning_up(lambda: time.sleep(999))', { maxAttempts: 2 })
  await said(worker, 'begun')
  worker.kill('SIGTERM')
  expect([await worker.exitCode, worker.stdout]).toEqual([0, 'begun\nstopped: the worker is closing\ncleaned up\n'])
  expect(await job.status()).toMatchObject({ state: 'queued', attempt: 0 })
})

test('a stop does not interrupt around, and the handler then does not begin', async () => {
  const { queue, work } = await scene()
  const slow = `@contextlib.contextmanager
def slow(job):
    while not job.stop.is_requested: time.sleep(0.01)
    time.sleep(0.2)
    say('entered')
    with around(job): yield`
  const worker = work('around=slow, timeout=0.1', `${STEPS}\n${slow}`)
  await expect(resultOf(queue, "say('begun')")).rejects.toThrow('within 100 ms')
  await expect.poll(() => worker.stdout).toBe('entered\naround ended\n')
})

test('an async handler that blocks its loop is interrupted, and the other tasks go on', async () => {
  const { queue, start } = await scene()
  const worker = start(`${STEPS}
freed = asyncio.Event()
async def run(job):
    if job.value == 'neighbour': return say('waiting') or await freed.wait()
    try: cleaning_up(lambda: time.sleep(999))
    finally:
        await asyncio.sleep(0.1)
        freed.set()
if __name__ == '__main__': queue.work(run, concurrency=2)`)
  const neighbour = await queue.add('neighbour')
  await said(worker, 'waiting')
  await queue.add('blocking', { attemptTimeoutMs: 100 })
  expect(await neighbour.result()).toBe(true)
})

test.for(['preload=False', 'preload=True'])('with %s, an interrupted function ends with its programs', async (mode) => {
  const { queue, work } = await scene()
  const worker = work(mode, STEPS)
  const server = await resultOf(queue, "[subprocess.Popen(['sleep', '999']).pid, time.sleep(0.05)][0]")
  const limited = async (code: string) => (await queue.add(code, { attemptTimeoutMs: 2_000 })).result()
  await expect(limited("subprocess.run(['sleep', '999'])")).rejects.toThrow('within 2000 ms')
  expect([isRunning(server as number), worker.stderr]).toEqual([true, expect.not.stringContaining('killed')])
  await expect(limited(`subprocess.run("sh -c 'echo $$; exec sleep 999' | cat", shell=True)`)).rejects.toThrow('within')
  await expect.poll(() => isRunning(Number(worker.stdout))).toBe(false)
})

test('the process of a stuck handler is replaced at once, and is killed when its other jobs have ended', async () => {
  const { queue, work, wait, open } = await scene()
  const patience = 'import gomq._process; gomq._process._FROZEN_SECONDS = 3'
  const worker = work('concurrency=3', `${STEPS}\n${patience}\nmet = threading.Barrier(2)`)
  const neighbour = await queue.add(`say('paid') or ${wait}`)
  const stuck = await queue.add('deaf(lambda: time.sleep(999))')
  await said(worker, 'deaf')
  await stuck.cancel()
  await expect.poll(() => worker.stderr).toContain(`job ${stuck.id} does not stop`)
  const pids = await Promise.all([1, 2].map(() => resultOf(queue, '[met.wait(), time.sleep(4), os.getpid()][2]')))
  expect([pids.includes(deafPidOf(worker)), isRunning(deafPidOf(worker))]).toEqual([false, true])
  open()
  await neighbour.result()
  await expect.poll(() => isRunning(deafPidOf(worker))).toBe(false)
  expect(countOf(worker, 'paid')).toBe(1)
})

test('a worker has its number of processes again when a stuck handler has ended after all', async () => {
  const { queue, work, wait, open } = await scene()
  const worker = work('concurrency=2', STEPS)
  const neighbour = await queue.add(wait)
  const stuck = await queue.add(`deaf(lambda: ${wait})`)
  await said(worker, 'deaf')
  await stuck.cancel()
  await expect.poll(() => worker.stderr).toContain('does not stop')
  const pids = [deafPidOf(worker), (await resultOf(queue, 'os.getpid()')) as number]
  open()
  await neighbour.result()
  await expect.poll(() => pids.filter(isRunning)).toHaveLength(1)
})

test('a stuck job is not started again while it runs, even if the broker dispatches it', async () => {
  const { queue, work, wait, open } = await scene()
  const worker = work('concurrency=3', `${STEPS}\nimport gomq._source; gomq._source._GRACE_MS = 0`)
  await queue.add(`say('paid') or ${wait}`)
  await said(worker, 'paid')
  const stuck = await queue.add("deaf(lambda: time.sleep(999)) if job.attempt == 1 else say('again')", {
    attemptTimeoutMs: 3_000,
    maxAttempts: 99,
    retry: { delaysMs: [0] },
  })
  await expect.poll(async () => (await stuck.status()).attempt).toBeGreaterThan(1)
  await expect.poll(() => worker.stderr).toContain('does not stop')
  await resultOf(queue, '1')
  expect(worker.stdout).not.toContain('again')
  open()
  await stuck.result()
  expect(isRunning(deafPidOf(worker))).toBe(false)
})

test.for(['def', 'async def'])('the error of a %s is logged once, inside around', async (def) => {
  const { queue, start } = await scene()
  const worker = start(`${STEPS}
import logging
logging.basicConfig(stream=sys.stdout, format='%(levelname)s')
logging.Formatter.formatException = lambda _, info: repr(info[1])
@contextlib.contextmanager
def failing(job):
    with around(job): yield
    raise OSError('in around')
${def} run(job): 1 / job.value
if __name__ == '__main__': queue.work(run, around=failing)`)
  await expect(resultOf(queue, 0)).rejects.toThrow('ZeroDivisionError')
  await expect(resultOf(queue, 1)).rejects.toThrow('in around')
  await expect
    .poll(() => worker.stdout)
    .toMatch(/^ERROR\nZeroDivisionError.*\naround ended\naround ended\nERROR\nOSError.*\n$/)
})

test('a program whose worker is in a daemon thread closes it and exits, as an autoreloader needs', async () => {
  const { queue, start, wait, open } = await scene()
  const worker = start(`${STEPS}
def run(job):
    say('begun'), ${wait}
    while True: time.sleep(0.5), job.save_checkpoint(1)
if __name__ == '__main__':
    threading.Thread(target=lambda: queue.work(run, close_timeout=None), daemon=True).start()
    ${wait}
    sys.exit(3)`)
  const job = await queue.add(1, { maxAttempts: 2 })
  await said(worker, 'begun')
  open()
  expect([await worker.exitCode, await job.status()]).toMatchObject([3, { state: 'queued', attempt: 0 }])
})
