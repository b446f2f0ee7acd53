import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { missing, pathOf } from '@gomq/test-support/node'
import { beforeEach, expect, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { BUSY, isRunning, pythonScene, resultOf } from '../../support/workers/python-scene.js'
import { PYTHON_PACKAGE, skipWithoutPython, startProgram } from '../../support/workers/worker-process.js'

const broker = sharedBroker()
const POLL = { timeout: 20_000 }

skipWithoutPython()
beforeEach(({ skip }) => skip(process.platform !== 'linux', 'only Linux forks'))

/** Starts `python -m gomq work` with a child for each job. Its module has `text`, and a task that runs expressions. */
async function command(text: string, args: readonly string[] = [], python = pathOf('python3')!) {
  const { queue } = await pythonScene(broker)
  const cwd = temporaryDirectory()
  const module = `import atexit, logging, os, random, gomq
queue = gomq.connect('${broker.httpUrl}').queue('${queue.name}')
@queue.task
def run(code): return eval(code)
${text}`
  writeFileSync(join(cwd, 'tasks.py'), module)
  const work = ['-B', '-m', 'gomq', 'work', 'tasks', '--preload', '--max-jobs=1', ...args]
  const worker = startProgram(python, work, { cwd, env: { PYTHONPATH: PYTHON_PACKAGE, PYTHONUNBUFFERED: '' } })
  const run = async (code: string) => (await (await queue.add({ code }, { kind: 'run' })).result()) as number[]
  return { worker, run }
}

test('the children share one import, and each has its own setup and exit handlers', async () => {
  const text = `importer = os.getpid()
print('imported')
def load():
    logging.basicConfig(level='DEBUG')
    atexit.register(print, 'exits')`
  const { worker, run } = await command(text, ['--setup=tasks:load'])
  const [first, second] = [await run('[importer, os.getpid()]'), await run('[importer, os.getpid()]')]
  expect([first[0], new Set([worker.pid, ...first, ...second]).size]).toEqual([second[0], 4])
  expect(await run('logging.root.level')).toBe(10)
  await expect.poll(() => worker.stdout.match(/exits/g)?.length, POLL).toBe(3)
  worker.kill('SIGTERM')
  expect([await worker.exitCode, isRunning(first[0]!)]).toEqual([0, false])
  // The worker and the fork server.
  expect(worker.stdout.match(/imported/g)).toHaveLength(2)
  expect(worker.stderr).not.toContain('Traceback')
})

test('each child has its own random numbers, also those of numpy', async ({ skip }) => {
  skip(missing('python-oldest') !== undefined, missing('python-oldest'))
  const { run } = await command('import numpy.random', [], pathOf('python-oldest'))
  const numbers = () => run('[random.random(), numpy.random.random()]')
  expect(new Set([...(await numbers()), ...(await numbers())]).size).toBe(4)
})

test('a child has no descriptor of another child', async () => {
  const { queue, work } = await pythonScene(broker)
  work('preload=True, processes=3')
  const code = "time.sleep(0.3) or [os.getpid(), len(os.listdir('/proc/self/fd'))]"
  const counts = new Map<number, number>()
  while (counts.size < 3)
    for (const result of await Promise.all([1, 2, 3].map(() => resultOf(queue, code))))
      counts.set(...(result as [number, number]))
  expect(new Set(counts.values()).size).toBe(1)
})

test('a handler keeps the pipe that it carries', async () => {
  const { queue, start } = await pythonScene(broker)
  const worker = start(`import functools, multiprocessing, threading
def run(pipe, job): pipe.send(job.value)
if __name__ == '__main__':
    ours, theirs = multiprocessing.Pipe()
    threading.Thread(target=lambda: print(ours.recv()), daemon=True).start()
    queue.work(functools.partial(run, theirs), preload=True)`)
  await resultOf(queue, 'through')
  await expect.poll(() => worker.stdout, POLL).toBe('through\n')
})

test('the worker outlives its children and the fork server, and they die when it is killed', async () => {
  const { queue, work } = await pythonScene(broker)
  const worker = work('preload=True')
  await expect(resultOf(queue, 'os._exit(7)')).rejects.toThrow('exited with code 7')
  const orphan = (await resultOf(queue, 'os.getpid()')) as number
  await expect(resultOf(queue, `os.kill(os.getppid(), 9) or ${BUSY(99)}`)).rejects.toThrow('signal 9')
  const pids = (await resultOf(queue, '[os.getpid(), os.getppid()]')) as number[]
  expect(isRunning(orphan)).toBe(false)
  await queue.add(`print('busy') or ${BUSY(99)}`)
  await expect.poll(() => worker.stdout, POLL).toContain('busy')
  worker.kill('SIGKILL')
  await expect.poll(() => pids.filter(isRunning)).toEqual([])
})

test('a signal neither ends the fork server, nor counts for its later children', async () => {
  const { queue, work } = await pythonScene(broker)
  const worker = work('preload=True, max_jobs=1')
  const server = await resultOf(queue, 'os.kill(os.getppid(), 15) or time.sleep(0.2) or os.getppid()')
  expect(await resultOf(queue, 'os.getppid()')).toBe(server)
  // In a child that was signalled, this failure would hand the job over.
  const code = `os.kill(${worker.pid}, 15) or time.sleep(0.5) or exec('raise gomq.FailJob("own fault")')`
  const job = await queue.add(code, { maxAttempts: 2 })
  expect([await worker.exitCode, (await job.status()).state]).toEqual([0, 'dead'])
})

test('a connection that an import has left open ends the worker', async () => {
  const { worker } = await command(
    `import socket\nheld = socket.create_connection(('127.0.0.1', ${new URL(broker.httpUrl).port}))`,
  )
  expect([await worker.exitCode, worker.stderr]).toEqual([1, expect.stringContaining('an import has connected to')])
})

test('an import may use the broker, and its threads and event loops get a warning', async () => {
  const { worker, run } = await command(`import asyncio, socket, threading, time
list(queue.schedules())
pair = socket.socketpair()
socket.setdefaulttimeout(60)
loop = asyncio.new_event_loop()
threading.Thread(target=time.sleep, args=[99], name='poller', daemon=True).start()`)
  expect(await run('os.get_blocking(pair[0].fileno())')).toBe(true)
  expect(worker.stderr).toMatch(/share an event loop.*has started: poller/s)
})
