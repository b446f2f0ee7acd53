import { expect, test } from 'vitest'
import { readPage } from '../../support/installing/doc-pages.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { pythonScene, resultOf } from '../../support/workers/python-scene.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

const broker = sharedBroker({ args: ['--message-bytes-max', '100000'] })

skipWithoutPython()

const hookOf = (def: string) => `class Declined(Exception):
    def __init__(self, *, card): super().__init__(f'card {card}')
def decline(): raise Declined(card=7)
${def} on_dead(job, error):
    state = queue.job(job.id).status().state
    os.write(1, f'{job.id} {state} {job.attempt} {job.checkpoint} {type(error).__name__}: {error}\\n'.encode())`

test.for([
  ['def', ''],
  ['async def', 'max_jobs=1'],
])('on_dead as a %s is called once for each way to die, and for no other end', async ([def, options]) => {
  const { queue, work } = await pythonScene(broker)
  await queue.set({ maxAttempts: 2, retry: { delaysMs: [0] } })
  const worker = work(`on_dead=on_dead, ${options}`, hookOf(def!))
  const deaths = {
    'job.save_checkpoint(job.attempt) or decline()': '2 2 Declined: card 7',
    "job.fail('no such user')": '1 None JobDeadError: no such user',
    "job.nack(reason='busy')": '2 None JobDeadError: busy',
    'os._exit(3)': "2 None JobDeadError: the handler's process exited with code 3",
  }
  await resultOf(queue, 'job.attempt > 1 or decline()')
  for (const code of ['object()', 'float("nan")', "'x' * 120_000"])
    await expect(resultOf(queue, code)).rejects.toThrow('is done, but has no result')
  const lines: unknown[] = []
  for (const [code, line] of Object.entries(deaths)) {
    const { id } = await queue.add(code)
    lines.push(expect.stringMatching(`^${id} dead ${line}$`))
    await expect.poll(() => worker.stdout.trimEnd().split('\n')).toEqual(lines)
  }
  const late = await queue.add('time.sleep(999)', { attemptTimeoutMs: 100, maxAttempts: 1 })
  await expect.poll(() => worker.stdout).toMatch(new RegExp(`${late.id} dead 1 .*within 100 ms`))
  const cancelled = await queue.add('[queue.job(job.id).cancel(), decline()]', { maxAttempts: 1 })
  await expect(cancelled.result()).rejects.toMatchObject({ code: 'JOB_CANCELLED' })
  worker.kill('SIGTERM')
  expect([await worker.exitCode, worker.stdout.trimEnd().split('\n').length]).toEqual([0, lines.length + 1])
  expect(worker.stderr.match(/is done, but has no result/g)).toHaveLength(1)
})

test('a closing worker waits for on_dead, whose own error is logged', async () => {
  const { queue, work } = await pythonScene(broker)
  const worker = work('on_dead=on_dead, close_timeout=0', 'def on_dead(job, error): time.sleep(1.5); raise error')
  const job = await queue.add("print('begun') or time.sleep(999)")
  await expect.poll(() => worker.stdout).toContain('begun')
  worker.kill('SIGTERM')
  expect(await worker.exitCode).toBe(0)
  expect(worker.stderr).toMatch(new RegExp(`on_dead has failed for job ${job.id}.*the worker has closed`, 's'))
})

test("nack uses an attempt, and its delay replaces the queue's", async () => {
  const { queue, work } = await pythonScene(broker)
  await queue.set({ maxAttempts: 2, retry: { delaysMs: [3_600_000] } })
  work()
  expect(await resultOf(queue, 'job.nack(delay_ms=0) if job.attempt == 1 else job.attempt')).toBe(2)
  await expect(resultOf(queue, "job.nack(delay_ms=1.5, reason=KeyError('k'))")).rejects.toThrow("KeyError: 'k'")
  const usual = await queue.add('job.nack()')
  await expect.poll(() => usual.status()).toMatchObject({ state: 'retrying', attempt: 1 })
  await expect((await queue.add('job.nack(delay_ms=-1)', { maxAttempts: 1 })).result()).rejects.toThrow('from 0 up')
})

test("the guide's replacement for a chord does not run the last step after a failed part", async () => {
  expect(readPage('docs/guides/python.md')).toMatch(/^\|.*`chord`.*\| `job.call\(name, children\)`/m)
  const { run } = await pythonScene(broker)
  const lines = await run(`import threading
@queue.task(max_attempts=1)
def read(page: int): return 2 // page
@queue.task(takes_job=True)
def last(job, pages): print(job.call('read', map(read.prepare, pages)))
if __name__ == '__main__':
    threading.Thread(target=queue.work, daemon=True).start()
    for pages in ([1, 0], [1, 2]):
        attempt(last.enqueue(pages).result)`)
  expect(lines).toEqual([expect.stringMatching(/^JobDeadError/), '[2, 1]', 'None'])
})
