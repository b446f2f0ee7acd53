import { jobKind } from '@gomq/client'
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
    'job.save_checkpoint(job.attempt) or decline()': '2 2 Declined: card 7',
    "job.fail('no such user')": '1 None JobDeadError: no such user',
    "job.nack(reason='busy')": '2 None JobDeadError: busy',
    "job.call('part', queue.prepare('decline()', max_attempts=1, kind='part'))":
      '0 None JobDeadError: its child .* is dead: Declined: card 7',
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

test('on_dead hears once of a lost worker and of a failed chord, though no worker ran then', async () => {
  const { mq, queue, work } = await pythonScene(broker)
  await queue.set({ maxAttempts: 1, ackTimeoutMs: 1_000 })
  const lost = await queue.add(Buffer.from('scan'), { kind: 'scan', tenant: 'ann', headers: { note: 'urgent' } })
  await fetch(`${broker.httpUrl}/v1/groups/take`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ queue: queue.name, waitMs: 20_000 }),
  })
  await expect(lost.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  const chord = await queue.add('sum', { after: [lost.id] })
  await expect(chord.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  const hook = `def on_dead(job, error):
    print(job.id, job.kind, job.tenant, repr(job.value), job.headers.get('note'), error.code, flush=True)
    raise OSError('the mail server is away')`
  const worker = work('on_dead=on_dead', hook)
  const calls = `${lost.id} scan ann b'scan' urgent JOB_DEAD\n${chord.id} None None 'sum' None JOB_DEAD\n`
  await expect.poll(() => worker.stdout).toBe(calls)
  // An unconfirmed death would come again within this time.
  await resultOf(mq.queue(queue.name), 'time.sleep(2.5)')
  expect([worker.stdout, worker.stderr]).toEqual([calls, expect.stringContaining('the mail server is away')])
})

test('another worker calls on_dead if the first one is killed during the call', async () => {
  const { queue, work } = await pythonScene(broker)
  await queue.set({ ackTimeoutMs: 2_000 })
  const hook = (end: string) => `class Declined(gomq.FailJob): code = 'DECLINED'
def decline(): raise Declined('no')
def on_dead(job, error): print(type(error).__name__, (error.__cause__ or error).code, flush=True); ${end}`
  const first = work('on_dead=on_dead', hook('time.sleep(999)'))
  await queue.add('decline()')
  await expect.poll(() => first.stdout).toBe('Declined DECLINED\n')
  first.kill('SIGKILL')
  const second = work('on_dead=on_dead', hook('pass'))
  await expect.poll(() => second.stdout).toBe('JobDeadError DECLINED\n')
})

test('a listener of Node.js hears only of the death that on_dead has not handled', async () => {
  const { mq, queue, work } = await pythonScene(broker)
  await queue.set({ maxAttempts: 1, ackTimeoutMs: 4_000 })
  const heard: string[] = []
  await using listener = mq.queue(queue.name, { kinds: { other: jobKind() } }).work({ other: () => {} })
  listener.on('dead', ({ message }) => heard.push(message.id))
  const hook = `def on_dead(job, error): print(job.kind, flush=True); time.sleep(999 if job.kind == 'slow' else 0.5)`
  const worker = work('on_dead=on_dead', hook)
  await queue.add('1 / 0', { kind: 'quick' })
  const slow = await queue.add('1 / 0', { kind: 'slow' })
  await expect.poll(() => heard).toContain(slow.id)
  expect([heard, worker.stdout]).toEqual([[slow.id], expect.stringMatching(/^quick\nslow\n/)])
})

test('a slow on_dead is called once, and one that ends its process three times, also while the worker closes', async () => {
  const { queue, work } = await pythonScene(broker)
  await queue.set({ maxAttempts: 1, ackTimeoutMs: 1_000 })
  const hook = `def on_dead(job, error):
    print(job.kind, flush=True)
    time.sleep(3) if job.kind == 'slow' else os._exit(1)
    print('ended', flush=True)`
  const worker = work('on_dead=on_dead, concurrency=2', hook)
  await queue.add('1 / 0', { kind: 'slow' })
  await expect.poll(() => worker.stdout).toContain('ended')
  await queue.add('1 / 0', { kind: 'fatal' })
  await expect.poll(() => worker.stdout).toContain('fatal')
  worker.kill('SIGTERM')
  expect([await worker.exitCode, worker.stdout]).toEqual([0, 'slow\nended\nfatal\nfatal\nfatal\n'])
  expect(worker.stderr).toContain('its process has ended')
})

test('on_dead needs no permission beyond its queue, whose name may have a slash, and copies no payload', async () => {
  await using guarded = await BrokerProcess.start()
  await addUser(guarded.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const [password, topics] = ['a long password', ['shop/scans']]
  await addUser(guarded.httpUrl, { name: 'ann', password, publish: topics, subscribe: topics }, ROOT)
  const { start } = await pythonScene(broker)
  const worker =
    start(`scans = gomq.connect('${guarded.httpUrl}', user='ann', password='${password}').queue('shop/scans')
def run(job): raise gomq.FailJob('torn')
def on_dead(job, error): print(job.kind, type(error).__name__, flush=True)
if __name__ == '__main__':
    scans.add(2, kind='book', after=[scans.prepare(1, kind='page')])
    scans.work(run, on_dead=on_dead)`)
  await expect.poll(() => worker.stdout.trim().split('\n').toSorted()).toEqual(['book JobDeadError', 'page FailJob'])
  const authorization = `Basic ${btoa(`${ROOT.name}:${ROOT.password}`)}`
  const groups = await fetch(`${guarded.httpUrl}/v1/groups?name=$queues/shop/scans`, { headers: { authorization } })
  expect(await groups.json()).toMatchObject({ items: [{ deadLetterTopic: expect.stringMatching(/^\$queues\//) }] })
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
