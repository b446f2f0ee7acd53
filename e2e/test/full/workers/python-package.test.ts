import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test } from 'vitest'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { addUser, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { BUSY, isRunning, pythonScene, resultOf } from '../../support/workers/python-scene.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

// What only Python has. `worker-contract.test.ts` has the rules that it shares with the other workers.

const broker = sharedBroker()

skipWithoutPython()

const scene = () => pythonScene(broker)

/** Passes requests on to the broker, and keeps them. While it `hangs`, it returns no answer. It `refuses` one path. */
async function startProxy() {
  const proxy = { address: '', hangs: false, refuses: '', requests: [] as { url: string }[] }
  const server = createServer(async (request, response) => {
    const [{ method = '', url }, key, body] = [request, request.headers['idempotency-key'], await text(request)]
    proxy.requests.push({ url, hasKey: key !== undefined, ...JSON.parse(body) })
    if (url === proxy.refuses) return void response.writeHead(503).end()
    const headers = { 'content-type': 'application/json', ...(key && { 'idempotency-key': `${key}` }) }
    const answer = await fetch(`${broker.httpUrl}${url}`, { method, headers, body }).catch(() => undefined)
    if (answer && !proxy.hangs) response.writeHead(answer.status).end(await answer.text())
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server, 'listening')
  return Object.assign(proxy, { address: `127.0.0.1:${(server.address() as AddressInfo).port}` })
}

test('a library that blocks its whole process loses no lease, and holds up no output', async () => {
  const { queue, work } = await scene()
  await queue.set({ ackTimeoutMs: 2_000 })
  const job = await queue.add(`job.write('before') or ${BUSY(5)} or 'after'`)
  work()
  for await (const item of job.output()) {
    expect([item, (await job.status()).state]).toMatchObject([{ value: 'before' }, 'inWork'])
  }
  expect(await job.result()).toBe('after')
})

test('a crash or an exit fails only its own job', async () => {
  const { queue, work } = await scene()
  const worker = work('processes=2')
  const neighbour = await queue.add("print('begun') or job.stop.wait()")
  await expect.poll(() => worker.stdout).toContain('begun')
  await expect(resultOf(queue, 'ctypes.string_at(0)')).rejects.toThrow('was ended by signal 11')
  await expect(resultOf(queue, 'os._exit(3)')).rejects.toThrow('exited with code 3')
  await expect(resultOf(queue, 'sys.exit(4)')).rejects.toThrow('SystemExit: 4')
  expect(await resultOf(queue, '1 + 1')).toBe(2)
  expect(await neighbour.status()).toMatchObject({ state: 'inWork' })
})

test('only the crash of a lone job uses an attempt, and the child takes several jobs again afterwards', async () => {
  const { queue, work } = await scene()
  await queue.set({ maxAttempts: 2, retry: { delaysMs: [0] } })
  const meeting = 'import threading; met = threading.Barrier(3)'
  const first = 'job.checkpoint or [job.save_checkpoint(1), met.wait()]'
  const [culprit, ...sound] = await queue.addAll(
    [`[${first}, os._exit(3)]`, ...Array(2).fill(`${first} and time.sleep(999)`)].map((value) => ({ value })),
  )
  const worker = work('concurrency=3', meeting)
  await expect(culprit!.result()).rejects.toThrow('exited with code 3')
  for (const job of sound) expect([await job.result(), (await job.status()).attempt]).toEqual([1, 1])
  const crashes = () => worker.stderr.match(/(?<=while it ran ).*/g)?.map((line) => line.match(/\w{24}/g)!.sort())
  await expect.poll(crashes).toEqual([[culprit!, ...sound].map(({ id }) => id).sort(), [culprit!.id], [culprit!.id]])
  expect((await Promise.all([1, 2, 3].map(() => resultOf(queue, 'met.wait()')))).sort()).toEqual([0, 1, 2])
})

test.for(['def', 'async def'])('setup runs once, and each job of a %s has around and its own context', async (def) => {
  const { queue, start } = await scene()
  const worker = start(`import contextlib, contextvars, logging
logging.basicConfig(level=logging.INFO)
seen = contextvars.ContextVar('seen', default='')
def setup():
    print('setup')
    seen.set('setup')
@contextlib.contextmanager
def around(job):
    seen.set(f'{seen.get()} {job.value}')
    try: yield
    except KeyError: print('noticed'); raise
${def} run(job): return {'a': seen.get(), 'b': seen.get()}[job.value]
if __name__ == '__main__': queue.work(run, setup=setup, around=around, concurrency=2)`)
  for (const value of 'abab') expect(await resultOf(queue, value)).toBe(`setup ${value}`)
  await expect(resultOf(queue, 'c')).rejects.toThrow('KeyError')
  await expect.poll(() => worker.stdout).toBe('setup\nnoticed\n')
  expect(worker.stderr).toContain(`the worker of ${queue.name} starts`)
})

test('a child is replaced after max_jobs, and no job notices', async () => {
  const { queue, work } = await scene()
  const jobs = await queue.addAll(Array(7).fill({ value: 'os.getpid()' }))
  const worker = work('concurrency=2, max_jobs=3')
  const pids = await Promise.all(jobs.map((job) => job.result()))
  expect([...new Set(pids)].map((pid) => pids.filter((each) => each === pid).length)).toEqual([3, 3, 1])
  await expect.poll(() => isRunning(pids[0] as number)).toBe(false)
  expect(worker.stderr).toBe('')
})

test('a child that has had max_jobs may finish its exit handlers, while the next one works', async () => {
  const { queue, work } = await scene()
  const worker = work('max_jobs=1', 'import atexit')
  await resultOf(queue, "atexit.register(lambda: time.sleep(1.5) or print('flushed')) and 1")
  expect(await resultOf(queue, '2')).toBe(2)
  await expect.poll(() => worker.stdout).toContain('flushed')
})

test('a long job in a child that has had max_jobs holds up no other', async () => {
  const { queue, work } = await scene()
  const [long, ...short] = await queue.addAll(['job.stop.wait()', ...'12345'].map((value) => ({ value })))
  work('concurrency=2, max_jobs=2')
  expect(await Promise.all(short.map((job) => job.result()))).toEqual([1, 2, 3, 4, 5])
  expect(await long!.status()).toMatchObject({ state: 'inWork', attempt: 1 })
})

test('a child takes several jobs again when those of a crash have gone elsewhere', async () => {
  const { queue, work } = await scene()
  await queue.set({ maxAttempts: 2 })
  const crashed = await queue.addAll(
    Array(2).fill({ value: "[met.wait(), os.write(1, b'met %d ' % os.getpid())] and 0 or time.sleep(999)" }),
  )
  const worker = work('concurrency=2', 'import threading; met = threading.Barrier(2)')
  await expect.poll(() => worker.stdout).toMatch(/met \d+ /)
  await queue.pause()
  process.kill(Number(/met (\d+)/.exec(worker.stdout)![1]), 'SIGKILL')
  await expect.poll(() => queue.counts()).toMatchObject({ inWork: 0 })
  for (const job of crashed) await job.cancel()
  await queue.resume()
  expect((await Promise.all([1, 2].map(() => resultOf(queue, 'met.wait()')))).sort()).toEqual([0, 1])
})

test('jobs in threads do not share the settings of decimal', async () => {
  const { queue, work } = await scene()
  work('concurrency=2', 'import decimal, threading; met = threading.Barrier(2); decimal.getcontext().prec = 9')
  const precisionOf = (change: string) => resultOf(queue, `[${change}, met.wait(), decimal.getcontext().prec][2]`)
  expect(await Promise.all(["setattr(decimal.getcontext(), 'prec', 3)", '0'].map(precisionOf))).toEqual([3, 9])
})

test('a worker whose large results are not stored holds at most twice its concurrency', async () => {
  const [{ queue, work }, proxy] = [await scene(), await startProxy()]
  proxy.refuses = '/v1/groups/settle'
  await queue.addAll(Array(50).fill({ value: "'x' * 2 ** 20" }))
  work('concurrency=3', '', proxy.address)
  await expect.poll(() => proxy.requests.filter(({ url }) => url === proxy.refuses).length).toBeGreaterThan(5)
  await expect.poll(() => queue.counts()).toMatchObject({ inWork: 6 })
  proxy.refuses = ''
  await expect.poll(() => queue.counts()).toMatchObject({ done: 50 })
})

test('a handler can use a pool of processes, and setup chooses how they start', async () => {
  const { queue, work } = await scene()
  const more = `import multiprocessing
state = []
def size(_): return len(state)
def setup():
    state.append(1)
    multiprocessing.set_start_method('fork', force=True)
def pooled():
    with multiprocessing.Pool(1) as pool: return pool.map(size, [0])`
  work('setup=setup', more)
  expect(await resultOf(queue, 'pooled()')).toEqual([1])
})

test('a handler that freezes its process is killed with its programs, and the other jobs are handed over', async () => {
  const { queue, work } = await scene()
  const worker = work('concurrency=2', 'import gomq._process; gomq._process._FROZEN_SECONDS = 0.1')
  const neighbour = await queue.add(
    "job.checkpoint or job.save_checkpoint('again') or print('saved') or time.sleep(999)",
    { maxAttempts: 2 },
  )
  await expect.poll(() => worker.stdout).toContain('saved')
  const hanging = `print(subprocess.Popen(['sleep', '999']).pid) or ${BUSY(999)}`
  await expect((await queue.add(hanging, { attemptTimeoutMs: 500 })).result()).rejects.toThrow('within 500 ms')
  expect([await neighbour.result(), (await neighbour.status()).attempt]).toEqual(['again', 1])
  expect(isRunning(Number(/\d+/.exec(worker.stdout)![0]))).toBe(false)
})

test('a child dies with its parent even while it is blocked, and ignores signals itself', async () => {
  const { queue, work } = await scene()
  const worker = work()
  expect(await resultOf(queue, '[os.kill(os.getpid(), number) for number in (2, 15)] and 1')).toBe(1)
  await queue.add(`print(os.getpid()) or ${BUSY(999)}`)
  await expect.poll(() => worker.stdout).toContain('\n')
  worker.kill('SIGKILL')
  await expect.poll(() => isRunning(Number(worker.stdout))).toBe(false)
})

test('a second signal hands the running jobs over at once', async () => {
  const { queue, work } = await scene()
  const worker = work('close_timeout=None', 'import logging; logging.basicConfig(level=logging.INFO)')
  const job = await queue.add(`print('begun') or ${BUSY(999)}`, { maxAttempts: 2 })
  await expect.poll(() => worker.stdout).toContain('begun')
  worker.kill('SIGINT')
  await expect.poll(() => worker.stderr).toContain('is closing')
  worker.kill('SIGINT')
  expect([await worker.exitCode, await job.status()]).toMatchObject([0, { state: 'queued', attempt: 0 }])
})

test('no job is done that has not run, and one whose result is no JSON says so', async () => {
  const { queue, work } = await scene()
  work('concurrency=4')
  await expect(resultOf(queue, 'asyncio.sleep(0)')).rejects.toThrow('has returned a coroutine')
  await expect(resultOf(queue, '(n for n in [1])')).rejects.toThrow('has returned a generator')
  const odd = ['object()', "float('nan')", '3 ** 80', "'x' * 5_000_000", "'x' * 20_000_000"]
  const jobs = await queue.addAll([...odd, "'fine'"].map((value) => ({ value })))
  expect(await jobs.pop()!.result()).toBe('fine')
  for (const job of jobs) await expect(job.result()).rejects.toThrow('is done, but has no result')
  for (const job of jobs) expect(await job.status()).toMatchObject({ state: 'done', attempt: 1 })
  expect(await resultOf(queue, 'chr(0x44f) * 1_100_000')).toHaveLength(1_100_000)
})

test('a refusal that would repeat makes the job dead at once, and a refused chunk fails its attempt', async () => {
  const { queue, work } = await scene()
  work()
  const endOf = async (code: string) => {
    const job = await queue.add(code, { maxAttempts: 2, retry: { delaysMs: [0] } })
    await job.result().catch(() => {})
    const { state, attempt, error } = await job.status()
    return `${state} ${attempt} ${error}`
  }
  expect(await endOf("job.save_checkpoint('x' * 70_000)")).toMatch(/^dead 1 .*checkpoint/)
  expect(await endOf('job.save_checkpoint(object())')).toMatch(/^dead 1 .*is not JSON/)
  expect(await endOf('job.suspend(after=[job.id])')).toMatch(/^dead 1 .*wait for itself/)
  expect(await endOf("list(map(job.write, ['x' * 3_000_000] * 20))")).toMatch(/^dead 1 .*job-output-bytes-max/)
  expect(await endOf('job.write(3 ** 80)')).toMatch(/^dead 2 /)
  expect(await endOf('job.postpone(delay_ms=1, whole_tenant=True)')).toMatch(/^dead 2 .*with tenants/)
})

test('async handlers run side by side, and a call that is not awaited counts', async () => {
  const { queue, start } = await scene()
  start(`met = asyncio.Event()
async def first(job): await met.wait()
async def second(job): met.set()
async def careless(job):
    job.write('a')
    job.save_checkpoint(job.value)
async def leaving(job):
    async def leave(): sys.exit(5)
    await asyncio.gather(leave())
def plain(job): return job.kind
if __name__ == '__main__':
    queue.work({each.__name__: each for each in (first, second, careless, leaving, plain)}, concurrency=2)`)
  const add = (kind: string, value: unknown = 0) => queue.add(value, { kind })
  const other = await add('other')
  const [first] = [await add('first'), await add('second')]
  await first.result()
  await expect((await add('leaving')).result()).rejects.toThrow('SystemExit: 5')
  await expect((await add('careless', 'x'.repeat(70_000))).result()).rejects.toThrow('checkpoint')
  const careless = await add('careless', 7)
  await careless.result()
  expect(await careless.get()).toMatchObject({ checkpoint: 7 })
  expect([await (await add('plain')).result(), (await other.status()).state]).toEqual(['plain', 'queued'])
})

test('a stopped async handler has ended only when its threads and programs have', async () => {
  const { queue, start } = await scene()
  const worker = start(`def step(job):
    job.stop.wait()
    time.sleep(0.3)
    print('step ended')
async def run(job):
    print('begun')
    program = await asyncio.create_subprocess_exec('sleep', '999')
    await asyncio.gather(asyncio.to_thread(step, job), program.wait())
if __name__ == '__main__': queue.work(run, concurrency=2)`)
  const job = await queue.add(1, { attemptTimeoutMs: 1_000, maxAttempts: 2, retry: { delaysMs: [0] } })
  await expect(job.result()).rejects.toThrow('within 1000 ms')
  await expect.poll(() => worker.stdout).toBe('begun\nstep ended\n'.repeat(2))
  expect(worker.stderr).not.toContain('killed')
})

test('a time limit is logged, and ends the whole pipeline of an async handler', async () => {
  const { queue, start } = await scene()
  const worker = start(`async def run(job):
    shell = await asyncio.create_subprocess_shell("sh -c 'echo $$; exec sleep 999' | cat")
    try: await shell.wait()
    finally:
        if job.value == 'kills': shell.kill(); await shell.wait()
if __name__ == '__main__': queue.work(run, timeout=2, concurrency=2)`)
  const jobs = await queue.addAll([{ value: 'leaves' }, { value: 'kills' }])
  for (const job of jobs) {
    await expect(job.result()).rejects.toThrow('within 2000 ms')
    await expect
      .poll(() => worker.stderr)
      .toContain(`job ${job.id} of ${queue.name} has failed: the handler did not end`)
  }
  expect(worker.stdout.match(/\d+/g)!.map(Number).map(isRunning)).toEqual([false, false])
  expect(worker.stderr).not.toContain('killed')
})

test("a handler's programs have no terminal, and its forks can be ended and have no say in the outcome", async () => {
  const { queue, work } = await scene()
  work(
    '',
    `import multiprocessing
def terminated():
    ready = (fork := multiprocessing.get_context('fork')).Event()
    (process := fork.Process(target=lambda: ready.set() or time.sleep(999))).start()
    ready.wait(), process.terminate(), process.join()
    return process.exitcode`,
  )
  expect(await resultOf(queue, "[os.getsid(0) == os.getpid(), subprocess.getoutput('cat')]")).toEqual([true, ''])
  expect(await resultOf(queue, 'terminated()')).toBe(-15)
  expect(await resultOf(queue, 'os.wait()[1] >> 8 if os.fork() else sys.exit(7)')).toBe(7)
})

test('a job whose program is ended by a SIGTERM to all processes is handed over', async () => {
  const { queue, work } = await scene()
  const worker = work('', 'import logging; logging.basicConfig(level=logging.INFO)')
  const job = await queue.add("subprocess.run('echo $PPID; exec sleep 999', shell=True, check=True)", {
    maxAttempts: 2,
  })
  await expect.poll(() => worker.stdout).toContain('\n')
  worker.kill('SIGTERM')
  await expect.poll(() => worker.stderr).toContain('is closing')
  process.kill(-Number(worker.stdout), 'SIGTERM')
  expect([await worker.exitCode, await job.status()]).toMatchObject([0, { state: 'queued', attempt: 0 }])
})

test('the time limit of a job begins with its handler, although a neighbour has blocked the process', async () => {
  const { queue, work } = await scene()
  const worker = work('concurrency=2')
  const blocking = await queue.add(`print('begun') or ${BUSY(4)}`)
  await expect.poll(() => worker.stdout).toContain('begun')
  const limited = await queue.add("'ran'", { attemptTimeoutMs: 2_000 })
  expect([await limited.result(), await blocking.result()]).toEqual(['ran', 0])
})

test('neither a deep payload nor an odd exception strands a job', async () => {
  const { queue, start } = await scene()
  start(`class Odd(Exception):
    def __getattr__(self, name): raise KeyError(name) if name[0] != '_' else AttributeError(name)
async def run(job):
    if job.value == 'odd': raise Odd()
    return 'ran'
if __name__ == '__main__': queue.work(run)`)
  await expect(resultOf(queue, 'odd')).rejects.toThrow('Odd')
  expect(await resultOf(queue, JSON.parse('['.repeat(505) + ']'.repeat(505)))).toBe('ran')
})

test('values arrive as they were sent: 64-bit integers, bytes and text', async () => {
  const { queue, start, run } = await scene()
  start(`def run(job):
    if not isinstance(job.value, dict): return repr(job.value)
    if job.checkpoint is None: return job.suspend(children=[queue.prepare(job.value['id'])], checkpoint=job.value)
    job.write(job.checkpoint['id'])
    return [job.value['id'] + 1, *(child.result for child in job.results())]
if __name__ == '__main__': queue.work(run)`)
  // A double holds this one exactly, but prints other digits.
  const id = 2n ** 63n
  expect(await resultOf(queue, { id })).toEqual([id + 1n, String(id)])
  expect(await resultOf(queue, Uint8Array.of(255, 0))).toBe(String.raw`b'\xff\x00'`)
  const lines = await run(`job = queue.add({'id': ${id}})
print([item.value for item in job.output()], job.result())
for value in (b'text', '\\ufeff'.encode(), '7', 'é', None, [1.5], 1.0, [{'42': 2.0, '7': 2}]): print(queue.add(value).result())`)
  expect(lines).toEqual([
    `[${id}] [${id + 1n}, '${id}']`,
    "b'text'",
    String.raw`b'\xef\xbb\xbf'`,
    "'7'",
    "'é'",
    'None',
    '[1.5]',
    '1.0',
    "[{'42': 2.0, '7': 2}]",
  ])
})

test('a producer adds, awaits, reads, cancels and completes the jobs of a Node.js worker', async () => {
  const { queue, run } = await scene()
  queue.work(async (job) => {
    if (job.value === 'bad') throw new Error('no luck')
    for (const chunk of ['a', Uint8Array.of(1)]) await job.write(chunk)
    return job.value === 'odd' ? () => {} : [job.value, job.kind ?? null, job.priority]
  })
  const lines = await run(`from datetime import datetime, timedelta, timezone
one, two = queue.add_all([1, queue.prepare(2, kind='k')], priority=3)
print(one.result(), two.result(), one.status().state)
first, second = one.output()
print(first.value, [item.value for item in one.output(after=first.cursor)])
attempt(queue.add('bad').result)
attempt(queue.add('odd').result)
later = queue.add(3, deliver_at=datetime.now(timezone.utc) + timedelta(days=1), unique='u')
print(queue.add(4, unique='u').is_duplicate)
attempt(lambda: later.result(timeout=0.1))
parent = queue.add(5, after=[later])
print(parent.cancel(), parent.cancel())
attempt(lambda: list(parent.output()))
queue.job(later.id).complete({'by': 'ann'})
print(later.result())
attempt(later.complete)`)
  expect(lines).toEqual([
    "[1, None, 3] [2, 'k', 0] done",
    String.raw`a [b'\x01']`,
    expect.stringMatching(/^JobDeadError JOB_DEAD .*no luck/),
    expect.stringMatching(/^InvalidValueError INVALID_ARGUMENT .*is done, but has no result: result is a function/),
    'True',
    expect.stringMatching(/^WaitTimeoutError TIMEOUT .*it is delayed/),
    'True False',
    expect.stringMatching(/^JobCancelledError /),
    "{'by': 'ann'}",
    expect.stringMatching(/^GomqError WRONG_JOB_STATE /),
  ])
})

test('a mistake is refused with advice, and stores nothing', async () => {
  const { queue, run } = await scene()
  const lines = await run(`from datetime import datetime
def generator(job): yield
attempt(lambda: queue.add(1, maxAttempts=3))
attempt(lambda: queue.add(float('inf')))
attempt(lambda: queue.add(1, deliver_at=datetime.now()))
attempt(lambda: queue.add_all(range(1001)))
attempt(lambda: queue.work(lambda job: 1))
attempt(lambda: queue.work(generator))
attempt(lambda: gomq.connect('gomq://127.0.0.1:9000'))`)
  const advice = [
    'did you mean max_attempts',
    'is not JSON',
    'no time zone',
    '1 to 1000 jobs',
    'top level',
    'job.write',
  ]
  expect(lines).toEqual([...advice, 'HTTP address'].map((text) => expect.stringContaining(text)))
  expect(await queue.counts()).toMatchObject({ queued: 0 })
})

test('a program whose children cannot load the handler ends, and costs no job an attempt', async () => {
  const { queue, start } = await scene()
  const job = await queue.add(1)
  const unguarded = start('def run(job): pass\nqueue.work(run)')
  expect([await unguarded.exitCode, unguarded.stderr]).toEqual([1, expect.stringContaining('call work below')])
  expect(await job.status()).toMatchObject({ state: 'queued', attempt: 0 })
})

test('a module that calls work when it is imported starts no chain of workers', async () => {
  const { queue, start } = await scene()
  // The depth ends such a chain, if there is one.
  const module = `import os, gomq
def run(job): pass
depth = os.environ['DEPTH'] = os.environ.get('DEPTH', '') + '+'
print(depth)
if depth != '+++': gomq.connect('${broker.httpUrl}').queue('${queue.name}').work(run)
else: os._exit(1)`
  const python = start(`if __name__ == '__main__':
    with open('unguarded.py', 'w') as file: file.write(${JSON.stringify(module)})
    import unguarded`)
  expect([await python.exitCode, python.stdout]).toEqual([1, '+\n++\n'])
  expect(python.stderr).toContain('call work below')
})

test('a worker gives the queue its settings, and is listed once', async () => {
  const { mq, queue, start } = await scene()
  const worker = start(`def run(job): pass
if __name__ == '__main__':
    gomq.connect('${broker.httpUrl}').queue(queue.name, max_attempts=7, retry={'delays_ms': [5]}).work(run, processes=2)`)
  const group = () => admin(mq).groups.get(`$queues/${queue.name}`)
  await expect.poll(group).toMatchObject({ maxAttempts: 7, retry: { delaysMs: [5] }, members: 1 })
  expect(await queue.workers()).toMatchObject([{ pid: worker.pid }])
})

test('an add whose answer is lost is stored once, at the next address', async () => {
  const { queue, run } = await scene()
  const proxy = await startProxy()
  proxy.hangs = true
  const hanging = proxy.address
  await run('queue.add(1)', `${hanging},${broker.httpUrl}`)
  expect(await queue.counts()).toMatchObject({ queued: 1 })
  const [line] = await run(`attempt(lambda: gomq.connect('${hanging}', timeout=0.1).queue('other').add(1))`)
  expect(line).toMatch(/^UnavailableError /)
})

test("a handler's requests name its job and its output, and pass a broker that hangs", async () => {
  const [{ queue, work }, proxy] = [await scene(), await startProxy()]
  const worker = work('', '', `${proxy.address},${broker.httpUrl}`)
  const job = await queue.add("[job.write(1), job.save_checkpoint(2), queue.add('3').id]")
  await job.result()
  const sent = (fields: object) => expect(proxy.requests).toContainEqual(expect.objectContaining(fields))
  sent({ url: '/v1/jobs/update', hasKey: true, sequence: 1 })
  sent({ url: '/v1/jobs', followUpOf: job.id })
  sent({ items: [expect.objectContaining({ outcome: 'done', sequence: 1 })] })

  const long = await queue.add("print('begun') or job.stop.wait() and print('stopped')")
  await expect.poll(() => worker.stdout).toContain('begun')
  proxy.hangs = true
  await long.cancel()
  await expect.poll(() => worker.stdout).toContain('stopped')
})

test('a handler stops when its job has gone to another worker', async () => {
  const { queue, work } = await scene()
  await queue.set({ ackTimeoutMs: 1_000 })
  const job = await queue.add("print('begun') or job.stop.wait() and print('stopped')", { maxAttempts: 9 })
  const frozen = work()
  await expect.poll(() => frozen.stdout).toContain('begun')
  frozen.kill('SIGSTOP')
  queue.work(() => 'by Node.js')
  expect(await job.result()).toBe('by Node.js')
  frozen.kill('SIGCONT')
  await expect.poll(() => frozen.stdout).toContain('stopped')
})

test('results has all children, also beyond a page', async () => {
  const { queue, work } = await scene()
  work('concurrency=20')
  const split = 'job.suspend(children=map(queue.prepare, map(str, range(501))), checkpoint=1)'
  const results = await resultOf(queue, `[child.result for child in job.results()] or ${split}`)
  expect(results).toEqual([...Array(501).keys()])
})

test('a parent that reads the result of a child that could not be stored is dead at once', async () => {
  const { queue, work, run } = await scene()
  await queue.set({ maxAttempts: 3 })
  work()
  const child = await queue.add('object()')
  const add = (field: string) => queue.add(`[child.${field} for child in job.results()]`, { after: [child] })
  const reader = await add('result')
  await expect(reader.result()).rejects.toThrow(`job ${child.id} is done, but has no result: the result is not JSON`)
  expect(await reader.status()).toMatchObject({ state: 'dead', attempt: 1 })
  expect(await (await add('state')).result()).toEqual(['done'])
  expect(await run(`attempt(queue.job('${child.id}').result)`)).toEqual([
    expect.stringMatching(/^InvalidValueError INVALID_ARGUMENT job \w+ is done, but has no result/),
  ])
})

test('it works with users and TLS, and ends with the words of a broker that refuses it', async () => {
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  await using secure = await BrokerProcess.start({
    args: ['--tls-cert', cert, '--tls-key', key, '--http-plain', '127.0.0.1:0'],
  })
  await addUser(secure.httpPlainUrl!, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  await addUser(secure.httpPlainUrl!, { name: 'shop', password: 'pässword 123', publish: ['scans'] }, ROOT)
  const { run } = await scene()
  const lines = await run(`import threading
def queue_of(settings={}, **login): return gomq.connect('${secure.httpUrl}', **login).queue('scans', **settings)
def run(job): return job.value + 1
if __name__ == '__main__':
    trust, done = {'ca_file': '${authority.ca}'}, threading.Event()
    shop, root = queue_of(user='shop', password='pässword 123', **trust), queue_of(user='root', password='${ROOT.password}', **trust)
    worker = threading.Thread(target=lambda: root.work(run, until=done))
    worker.start()
    print(shop.add(1).result())
    done.set()
    worker.join()
    attempt(lambda: shop.work(run))
    attempt(lambda: queue_of({'max_attempts': 2}, user='shop', password='pässword 123', **trust).work(run))
    attempt(lambda: queue_of(token='wrong', **trust).add(1))
    attempt(lambda: queue_of().add(1))`)
  const refusals = [
    /NOT_AUTHORIZED/,
    /NOT_AUTHORIZED .*publish and subscribe/,
    /AUTH_FAILED/,
    /give connect the ca_file/,
  ]
  expect(lines).toEqual(['2', ...refusals.map((pattern) => expect.stringMatching(pattern))])
})
