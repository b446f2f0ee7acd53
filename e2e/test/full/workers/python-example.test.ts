import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { skipWithoutPython, startExample } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

test('the Python example returns results, fails attempts, and goes on after the broker was away', async () => {
  await using mq = await connect(broker.url)
  await admin(mq).groups.set('words', { filters: ['texts'], maxAttempts: 2, retry: { delaysMs: [0] } })
  const python = startExample([broker.httpUrl], 'worker.py', 'words')
  const broken = await mq.group('words').add('texts', 7)
  await expect(broken.result()).rejects.toThrow('AttributeError')
  await broker.kill()
  await expect.poll(() => python.stderr).toContain('trying again')
  await broker.restart()
  expect(await (await mq.group('words').add('texts', 'one two three')).result()).toEqual({ words: 3 })
})

test('it hears that a job is cancelled when it extends the lease', async () => {
  await using mq = await connect(broker.url)
  await admin(mq).groups.set('long', { filters: ['long'], ackTimeoutMs: 3_000 })
  const job = await mq.group('long').add('long', 'x')
  const program = "import worker; worker.work('long', lambda _, stop: (print('begun'), stop.wait(), print('stopped')))"
  const python = startExample([broker.httpUrl], '-c', program)
  await expect.poll(() => python.stdout).toContain('begun')
  await job.cancel()
  await expect.poll(() => python.stdout).toContain('stopped')
})

test('it ends with the words of the broker if the group does not exist', async () => {
  const python = startExample([broker.httpUrl], 'worker.py', 'typo')
  expect([await python.exitCode, python.stderr]).toEqual([1, expect.stringContaining('NO_SUCH_GROUP')])
})

test('a job whose result cannot be stored is done after one attempt', async () => {
  await using mq = await connect(broker.url)
  await admin(mq).groups.set('odd', { filters: ['odd'], retry: { delaysMs: [3_600_000] } })
  const program = "import worker; worker.work('odd', lambda message, _: eval(message['value']))"
  startExample([broker.httpUrl], '-c', program)
  const resultOf = async (code: string) => (await mq.group('odd').add('odd', code)).result()
  for (const code of ["'x' * 20_000_000", "'x' * 5_000_000", 'chr(0xdce9)', 'object()', '3 ** 80', "float('nan')"])
    await expect(resultOf(code), code).rejects.toThrow('is done, but has no result')
  expect(await resultOf('chr(0x44f) * 1_100_000')).toHaveLength(1_100_000)
})

test('each process is a worker of its queue, and tells the stack and the causes of an error', async () => {
  await using mq = await connect(broker.url)
  const job = await mq.queue('texts').add('one two')
  for (const _ of [1, 2]) startExample([broker.httpUrl], 'worker.py', '--queue', 'texts')
  expect(await job.result()).toEqual({ words: 2 })
  await expect.poll(() => admin(mq).groups.get('$queues/texts')).toMatchObject({ members: 2 })

  const program =
    "import worker\ndef pay(*_): raise KeyError() from OSError('down')\nworker.work('pay', pay, is_queue=True)"
  startExample([broker.httpUrl], '-c', program)
  const failing = await mq.queue('pay').add(1, { maxAttempts: 1 })
  await expect(failing.result()).rejects.toThrow('KeyError')
  expect((await admin(mq).jobs.get(failing.id)).failures).toMatchObject([
    { details: { causes: "OSError('down')", stack: expect.stringContaining('in pay') } },
  ])
})

test('it runs several jobs at once, and on SIGTERM finishes them and starts no other', async () => {
  await using mq = await connect(broker.url)
  const queue = mq.queue('deployed', { maxAttempts: 1 })
  await queue.addAll([{ value: 1 }, { value: 2 }])
  const program = `import time, worker
def handle(message, stop):
    print('begun')
    while not worker.closing.is_set(): time.sleep(0.01)
    print('closing')
worker.work('deployed', handle, is_queue=True, concurrency=3)`
  const python = startExample([broker.httpUrl], '-c', program)
  await expect.poll(() => python.stdout.match(/begun/g)).toHaveLength(2)
  python.kill('SIGTERM')
  await expect.poll(() => python.stdout).toContain('closing')
  await queue.add(3)
  expect(await python.exitCode).toBe(0)
  expect(await queue.counts()).toMatchObject({ done: 2, queued: 1, dead: 0 })
})

test('it enqueues, gets bytes as bytes, and gives the queue its settings', async () => {
  await using mq = await connect(broker.url)
  const program = `import worker
print(worker.add('images', bytes([255, 0]), kind='png'))
worker.work('images', lambda job, _: [job['kind'], *job['value']], is_queue=True, settings={'maxAttempts': 3})`
  const python = startExample([broker.httpUrl], '-c', program)
  await expect.poll(() => python.stdout).toContain('\n')
  expect(await mq.queue('images').job(python.stdout.trim()).result()).toEqual(['png', 255, 0])
  expect(await admin(mq).groups.get('$queues/images')).toMatchObject({ maxAttempts: 3 })
})

test('it runs an async handler, and no job is done that has exited or has not run', async () => {
  await using mq = await connect(broker.url)
  const program = `import sys, worker
async def awaited(): return 'ran'
def generated(): yield 1
worker.work('odd ends', lambda job, _: eval(job['value']), is_queue=True)`
  startExample([broker.httpUrl], '-c', program)
  const resultOf = async (code: string) => (await mq.queue('odd ends').add(code, { maxAttempts: 1 })).result()
  await expect(resultOf('sys.exit()')).rejects.toThrow('SystemExit')
  await expect(resultOf('generated()')).rejects.toThrow('has not run')
  expect(await resultOf('awaited()')).toBe('ran')
})
