import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { pythonScene } from '../../support/workers/python-scene.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

const AGAIN = { maxAttempts: 5, retry: { delaysMs: [0] } }
const POLL = { timeout: 20_000 }

/** A Python handler that is written once for `def` and `async def`, and a Node.js queue that doubles numbers. */
async function stepScene(how: string, body: string, own = broker) {
  const scene = await pythonScene(own)
  const directory = temporaryDirectory()
  const doubles = scene.mq.queue<number, number>(`${scene.queue.name}-doubles`)
  const [bad, ran] = [new Set<number>(), [] as number[]]
  doubles.work(({ value }) => {
    ran.push(value)
    if (bad.has(value)) throw Object.assign(new Error(`${value} is bad`), { code: 'BAD' })
    return 2 * value
  })
  const start = () =>
    scene.start(`from datetime import timedelta
doubles = gomq.connect('${own.httpUrl}').queue('${doubles.name}', max_attempts=1)
def note(text):
    with open('${directory}/notes', 'a') as file: print(text, file=file)
    return text
def until_open():
    note('waits')
    while not os.path.exists('${directory}/open'): time.sleep(0.02)
${how} run(job):${how === 'def' ? body.replaceAll('await ', '') : body}
if __name__ == '__main__': queue.work(run)`)
  const path = join(directory, 'notes')
  const notes = () => (existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [])
  return { ...scene, doubles, bad, ran, start, notes, open: () => writeFileSync(join(directory, 'open'), '') }
}

const BOTH = ['def', 'async def']

test.for(BOTH)('a Python %s calls Node.js children, sleeps, and is approved', async (how) => {
  const { mq, queue, ran, start, notes } = await stepScene(
    how,
    `
    await job.write('a')
    big = await job.step('load', lambda: note('load') and 2**63)
    first = await job.call('first', doubles.prepare(1))
    await job.sleep('nap', timedelta(milliseconds=20))
    more = await job.call('more', [doubles.prepare(first), doubles.prepare(10)])
    mails = gomq.connect('${broker.httpUrl}').queue(job.queue + '-mails')
    answer = await job.call('approval', doubles.prepare(7, delay_ms=10**8), notify=mails.prepare)
    return [big == 2**63, first, more, answer]`,
  )
  mq.queue<string>(`${queue.name}-mails`).work(({ value }) =>
    mq.queue(`${queue.name}-doubles`).job(value).complete('yes'),
  )
  start()
  expect([await (await queue.add(1)).result(), ran, notes()]).toEqual([[true, 2, [4, 20], 'yes'], [1, 2, 10], ['load']])
})

test.for(BOTH)('a failure that a %s does not catch makes its job dead, and a retry retries the child', async (how) => {
  const { queue, bad, ran, start } = await stepScene(
    how,
    `
    try:
        await job.call('optional', doubles.prepare(1), exclusive=False)
    except gomq.JobDeadError as error:
        code = await job.step('fallback', lambda: error.__cause__.code if job.attempt > 1 else 1 / 0)
        if job.value == 'gives up': raise
    return [code, await job.call('needed', doubles.prepare(2), exclusive=False)]`,
  )
  bad.add(1).add(2)
  start()
  const [job, quitter] = [await queue.add('goes on', { ...AGAIN, key: 'k' }), await queue.add('gives up', AGAIN)]
  await expect(job.result()).rejects.toThrow('2 is bad')
  await expect(quitter.result()).rejects.toThrow('1 is bad')
  expect(await quitter.status()).toMatchObject({ attempt: 2 })
  bad.clear()
  await Promise.all([job.retry(), quitter.retry()])
  await expect(quitter.result()).rejects.toThrow('1 is bad')
  expect([await job.result(), ran.toSorted()]).toEqual([
    ['BAD', 4],
    [1, 1, 2, 2],
  ])
})

const THREE_STEPS = `
    await job.step('first', note, 'first')
    await job.step('second', until_open)
    await job.step('third', note, 'third')
    return job.attempt`

test('a worker that is killed repeats only the step that was running', async () => {
  const { queue, start, notes, open } = await stepScene('def', THREE_STEPS)
  await queue.set({ ackTimeoutMs: 2_000 })
  const worker = start()
  const job = await queue.add(1, AGAIN)
  await expect.poll(notes, POLL).toEqual(['first', 'waits'])
  worker.kill('SIGKILL')
  await worker.exitCode
  open()
  start()
  await job.result()
  expect(notes()).toEqual(['first', 'waits', 'waits', 'third'])
})

test('a step that ends while the broker is away waits for it, and does not run again', async () => {
  await using own = await BrokerProcess.start()
  const { queue, start, notes, open } = await stepScene('def', THREE_STEPS, own)
  const worker = start()
  const job = await queue.add(1, AGAIN)
  await expect.poll(notes, POLL).toEqual(['first', 'waits'])
  await own.kill()
  open()
  await expect.poll(() => worker.stderr, POLL).toContain('trying again')
  expect(notes()).toEqual(['first', 'waits'])
  await own.restart()
  expect([await job.result(), notes()]).toEqual([1, ['first', 'waits', 'third']])
})

test.for(BOTH)('a closing worker stores the running step of a %s, and hands over before the next', async (how) => {
  const { queue, start, notes, open } = await stepScene(how, THREE_STEPS)
  const worker = start()
  const job = await queue.add(1, AGAIN)
  await expect.poll(notes, POLL).toEqual(['first', 'waits'])
  worker.kill('SIGTERM')
  await new Promise((resolve) => setTimeout(resolve, 300))
  open()
  expect([await worker.exitCode, worker.stderr, notes()]).toEqual([0, '', ['first', 'waits']])
  start()
  expect([await job.result(), notes()]).toEqual([1, ['first', 'waits', 'third']])
})

test.for(BOTH)('a time limit interrupts the step of a %s', async (how) => {
  const sleep = how === 'def' ? 'time.sleep' : 'asyncio.sleep'
  const { queue, start, notes } = await stepScene(
    how,
    `
    try:
        await job.step('hangs', ${sleep}, 600 if job.attempt == 1 else 0)
    finally:
        note(job.attempt)`,
  )
  start()
  await (await queue.add(1, { ...AGAIN, attemptTimeoutMs: 1_000 })).result()
  expect(notes()).toEqual(['1', '2'])
})

test('a result that the broker cannot store or read keeps its step done, and its use makes the job dead', async () => {
  const { queue, start, notes } = await stepScene(
    'def',
    `
    results = [job.step(name, lambda: note(name) and value) for name, value in
        [('large', 'x' * 30_000_000), ('wide', [[]] * 400_000), ('odd', object())]]
    return len(results[0]) if job.attempt > 1 else 1 / 0`,
  )
  start()
  const job = await queue.add(1, AGAIN)
  await expect(job.result()).rejects.toThrow("the step 'large' is done, but has no result")
  expect([(await job.status()).attempt, notes()]).toEqual([2, ['large', 'wide', 'odd']])
})

test('a job is dead at once if it lacks exclusive, or has lost the child of a call', async () => {
  const { queue, start, notes } = await stepScene(
    'def',
    `
    try:
        job.call('pay', doubles.prepare(1))
    except Exception:
        try: job.step('undo', note, 'undone')
        except Exception: return
    job.suspend()`,
  )
  start()
  const [keyed, lost] = [await queue.add(1, { ...AGAIN, key: 'k' }), await queue.add(1, AGAIN)]
  await expect(keyed.result()).rejects.toThrow('needs the option exclusive')
  await expect(lost.result()).rejects.toThrow('lost a child of its call "pay"')
  for (const job of [keyed, lost]) await reaches(job, { state: 'dead', attempt: 1 })
  expect(notes()).toEqual([])
})

test.for(BOTH)('a %s gets a caught error again, and is dead at once if it raises that on', async (how) => {
  const { queue, start, notes } = await stepScene(
    how,
    `
    def charge():
        if job.postponements == 0: return job.postpone(delay_ms=1)
        raise KeyError(note('declined'))
    try:
        await job.step('charge', charge)
    except KeyError:
        await job.step('release', note, 'release')
        await job.sleep('nap', timedelta(milliseconds=1))
        raise`,
  )
  start()
  const job = await queue.add(1, AGAIN)
  await expect(job.result()).rejects.toThrow("KeyError: 'declined'")
  expect([(await job.status()).attempt, notes()]).toEqual([1, ['declined', 'release']])
  expect(await job.steps()).toMatchObject([{ name: 'charge', error: "'declined'" }, { name: 'release' }, {}])
})

test.for(BOTH)('a wait inside a step, and a wrong time or child, make the job of a %s dead at once', async (how) => {
  const { queue, start } = await stepScene(
    how,
    `
    ${how} outer():
        try: await job.sleep('inner', timedelta(days=1))
        except Exception: return 'fallback'
    if job.value == 'inside the step': await job.step('outer', outer)
    if job.value == 'the time of a sleep': await job.sleep('nap', 5)
    if job.value == 'is not a job': await job.call('child', 5)`,
  )
  start()
  for (const fault of ['inside the step', 'the time of a sleep', 'is not a job']) {
    const job = await queue.add(fault, AGAIN)
    await expect(job.result()).rejects.toThrow(fault)
    expect([(await job.status()).attempt, await job.steps()]).toEqual([1, []])
  }
})

test.for(BOTH)('a Python %s answers an approval by its name', async (how) => {
  const { queue, doubles, start } = await stepScene(
    how,
    `
    approvals = gomq.${how === 'def' ? 'connect' : 'connect_async'}('${broker.httpUrl}').queue(doubles.name)
    try: await approvals.find('order-8').complete('yes')
    except gomq.GomqError as error: await approvals.find('order-7').complete(error.code)`,
  )
  const approval = await doubles.add(1, { unique: 'order-7', delayMs: 10 ** 8 })
  await queue.add(1)
  start()
  expect(await approval.result()).toBe('NO_SUCH_JOB')
})
