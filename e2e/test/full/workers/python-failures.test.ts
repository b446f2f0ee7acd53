import { expect, test } from 'vitest'
import { addUser, ROOT } from '../../support/clients/users.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { pythonScene, resultOf } from '../../support/workers/python-scene.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

const broker = sharedBroker({ args: ['--message-bytes-max', '100000'] })

skipWithoutPython()

const hookOf = (def: string) => `class Declined(Exception):
    def __init__(self, *, card): super().__init__(f'card {card}')
def decline(): raise Declined(card=7)
${def} on_dead(job, error):
    if job.kind == 'part': return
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
    'job.save_checkpoint(job.attempt) or decline()': '2 2 JobDeadError: Declined: card 7',
    "job.fail('no such user')": '1 None JobDeadError: no such user',
    "job.nack(reason='busy')": '2 None JobDeadError: busy',
    "job.call('part', queue.prepare('decline()', max_attempts=1, kind='part'))":
      '0 None JobDeadError: its child .* is dead',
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

test('on_dead hears of a death while no worker ran, and is called again after it has raised', async () => {
  const { mq, queue, work } = await pythonScene(broker)
  const hook = `calls = []
def on_dead(job, error):
    calls.append(job.id)
    if len(calls) == 1: raise OSError('the mail server is away')
    print(job.id, job.kind, job.tenant, job.value, job.headers.get('note'), error.__cause__.code, flush=True)`
  const first = work('on_dead=on_dead', hook)
  await resultOf(queue, '1')
  first.kill('SIGTERM')
  await first.exitCode
  const job = await queue.add('2', { kind: 'scan', tenant: 'ann', headers: { note: 'urgent' } })
  const other = mq.queue(queue.name).work(() => Promise.reject(Object.assign(new Error('no'), { code: 'DECLINED' })))
  await expect(job.result()).rejects.toThrow('no')
  await other.close()
  const second = work('on_dead=on_dead', hook)
  await expect.poll(() => second.stdout).toBe(`${job.id} scan ann 2 urgent DECLINED\n`)
  expect(second.stderr).toContain('the mail server is away')
})

test("on_dead leaves a queue its own dead-letter topic, and ignores other queues' letters there", async () => {
  const [own, other] = [await pythonScene(broker), await pythonScene(broker)]
  for (const { queue } of [own, other]) await queue.set({ deadLetterTopic: 'failures' })
  const worker = own.work('on_dead=on_dead', 'def on_dead(job, error): print(job.value, flush=True)')
  other.work()
  await resultOf(own.queue, '1')
  await expect(resultOf(other.queue, '1 / 0')).rejects.toThrow('ZeroDivisionError')
  await expect(resultOf(own.queue, '2 / 0')).rejects.toThrow('ZeroDivisionError')
  await expect.poll(() => worker.stdout).toBe('2 / 0\n')
  const group = await fetch(`${broker.httpUrl}/v1/groups?name=$queues/${own.queue.name}`)
  expect(await group.json()).toMatchObject({ items: [{ deadLetterTopic: 'failures' }] })
})

test('on_dead works with the permissions that the reference names, and names them to a user who lacks them', async () => {
  await using guarded = await BrokerProcess.start()
  await addUser(guarded.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const [password, topics] = ['a long password', ['scans', 'dead/queues/scans']]
  await addUser(guarded.httpUrl, { name: 'old', password, publish: ['scans'], subscribe: ['scans'] }, ROOT)
  const rights = { publish: topics, subscribe: topics, administer: ['dead/queues/scans'] }
  await addUser(guarded.httpUrl, { name: 'new', password, ...rights }, ROOT)
  const { start } = await pythonScene(broker)
  const worker =
    start(`def scans(user): return gomq.connect('${guarded.httpUrl}', user=user, password='${password}').queue('scans')
def run(job): raise gomq.FailJob('torn')
def on_dead(job, error): print(job.kind, error, flush=True)
if __name__ == '__main__':
    scans('old').add(1, kind='page')
    attempt(lambda: scans('old').work(run, on_dead=on_dead))
    sys.stdout.flush()
    scans('new').work(run, on_dead=on_dead)`)
  await expect
    .poll(() => worker.stdout)
    .toMatch(/^GomqError NOT_AUTHORIZED .*dead\/queues\/scans.*\npage FailJob: torn\n$/)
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
  expect(readPage('docs/guides/python.md')).toMatch(/^\|.*`chord`.*\| .*`job.call\(name, children\)`/m)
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
