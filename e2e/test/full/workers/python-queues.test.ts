import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { pythonScene, resultOf } from '../../support/workers/python-scene.js'
import { skipWithoutPython, startPython } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

/** Two queues, and a worker of both whose jobs are Python expressions. */
async function scene(otherUrl = broker.httpUrl) {
  const { mq, queue, start } = await pythonScene(broker)
  const other = mq.queue(`${queue.name}-other`)
  const work = () =>
    start(`other = gomq.connect('${otherUrl}').queue('${other.name}', max_attempts=7)
def run(job): return eval(job.value)
async def run_other(job): return eval(job.value)
if __name__ == '__main__': gomq.work((queue, run), (other, run_other))`)
  return { queue, other, work }
}

test('queues with a backlog take turns at one slot, and each has its own handler and settings', async () => {
  const { queue, other, work } = await scene()
  const step = { value: "print(type(job).__name__, end=' ') or time.sleep(0.02) or job.max_attempts" }
  const jobs = [...(await queue.addAll(Array(30).fill(step))), ...(await other.addAll(Array(30).fill(step)))]
  const worker = work()
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([...Array(30).fill(1), ...Array(30).fill(7)])
  await expect.poll(() => worker.stdout).toContain('Job AsyncJob '.repeat(5))
})

test('a job that finds the slot taken by another queue goes back, and uses no attempt', async () => {
  const { queue, other, work } = await scene()
  const worker = work()
  await resultOf(other, '1')
  const long = await queue.add("print('begun') or job.stop.wait()")
  await expect.poll(() => worker.stdout).toContain('begun')
  const job = await other.add("print('second') or job.attempt", { maxAttempts: 1 })
  await expect.poll(() => job.status()).toMatchObject({ state: 'queued', attempt: 0 })
  expect(worker.stdout).not.toContain('second')
  await long.cancel()
  expect(await job.result()).toBe(1)
})

test('a queue whose broker is away holds up no other', async () => {
  await using away = await BrokerProcess.start()
  const { queue, work } = await scene(away.httpUrl)
  const worker = work()
  await resultOf(queue, '0')
  await away.kill()
  await expect.poll(() => worker.stderr).toContain('trying again')
  for (const number of [1, 2, 3]) expect(await resultOf(queue, `${number}`)).toBe(number)
})

/** A project with tasks in two queues. */
async function project() {
  const { mq, queue } = await pythonScene(broker)
  const cwd = temporaryDirectory()
  const names = [`${queue.name}-mails`, `${queue.name}-bills`] as const
  const head = (name: string) =>
    `import gomq\nqueue = gomq.connect('${broker.httpUrl}').queue('${name}', max_attempts=1)`
  const files = {
    mails: `${head(names[0])}\n@queue.task\ndef send(to: str): return f'sent to {to}'`,
    bills: `${head(names[1])}\n@queue.task\nasync def bill(cents: int): return 100 // cents`,
    hooks: `import contextlib
def load(): print('setup')
@contextlib.contextmanager
def each(job): print('around'); yield
def notify(job, error): print(type(error).__name__)`,
    broken: 'import no_such_library',
  }
  mkdirSync(join(cwd, 'shop'))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, 'shop', `${name}.py`), text)
  const command = (line: string) => startPython(['-m', 'gomq', ...line.split(' ').filter(Boolean)], { cwd })
  return { mails: mq.queue(names[0]), bills: mq.queue(names[1]), command }
}

test('python -m gomq work serves the queues of all its modules, with its hooks, until a signal', async () => {
  const { mails, bills, command } = await project()
  const hooks = '--setup shop.hooks:load --around shop.hooks:each --on-dead shop.hooks.notify'
  const worker = command(`work shop.mails shop.bills -c 3 --timeout 60 --max-jobs 9 --close-timeout inf ${hooks}`)
  expect(await (await mails.add({ to: 'ann' }, { kind: 'send' })).result()).toBe('sent to ann')
  await expect((await bills.add({ cents: 0 }, { kind: 'bill' })).result()).rejects.toThrow('ZeroDivisionError')
  worker.kill('SIGTERM')
  expect([await worker.exitCode, worker.stdout]).toEqual([0, 'setup\naround\naround\nZeroDivisionError\n'])
  expect(worker.stderr).toMatch(/INFO .*-mails, .*-bills starts, with processes=1 and concurrency=3.* ERROR gomq/s)
})

test('--queues leaves the other queues alone', async () => {
  const { mails, bills, command } = await project()
  const left = await mails.add({ to: 'ann' }, { kind: 'send' })
  const worker = command(`work shop.mails shop.bills --queues ${bills.name} --processes 2`)
  expect(await (await bills.add({ cents: 50 }, { kind: 'bill' })).result()).toBe(2)
  expect(worker.stderr).toContain(`the worker of ${bills.name} starts, with processes=2`)
  expect(await left.status()).toMatchObject({ state: 'queued' })
})

test.for([
  ['', 2, 'required: command'],
  ['work shop.typo', 2, 'there is no module shop.typo'],
  ['work shop/mails.py', 2, 'write shop.tasks'],
  ['work shop.mails:queue', 2, 'write shop.tasks'],
  ['work shop.hooks', 2, 'there is no task in shop.hooks'],
  ['work shop.mails -q typo', 2, "'typo' has no task; the queues with tasks are q"],
  ['work shop.mails -c 0', 2, 'whole number from 1'],
  ['work shop.mails --timeout 0', 2, 'leave the option out'],
  ['work shop.mails --close-timeout 5s', 2, 'number of seconds'],
  ['work shop.mails --on-dead shop.hooks:typo', 2, 'argument --on-dead'],
  ['work shop.mails --setup shop.hooks', 1, 'give a plain function'],
  ['work shop.broken', 1, "No module named 'no_such_library'"],
] as const)('python -m gomq %s exits with %i, and says why', async ([line, code, advice]) => {
  const python = (await project()).command(line)
  expect([await python.exitCode, python.stderr]).toEqual([code, expect.stringContaining(advice)])
})
