import { once } from 'node:events'
import { existsSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, onTestFinished, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { pythonScene, resultOf } from '../../support/workers/python-scene.js'
import { PYTHON_PACKAGE, skipWithoutPython, startProgram, startPython } from '../../support/workers/worker-process.js'

const broker = sharedBroker()
const POLL = { timeout: 20_000 }

skipWithoutPython()

/** A folder with the module `tasks`, which knows a new queue as `queue`. */
async function project(text: string) {
  const { queue } = await pythonScene(broker)
  const cwd = temporaryDirectory()
  const head = `import asyncio, contextlib, contextvars, time, gomq
queue = gomq.connect('${broker.httpUrl}').queue('${queue.name}')`
  writeFileSync(join(cwd, 'tasks.py'), `${head}\n${text}`)
  return { queue, cwd }
}

/** Stands for Sentry's server. */
async function sentry() {
  const events: { logentry: { formatted: string } }[] = []
  const server = createServer(async (request, response) => {
    const unpack = request.headers['content-encoding'] === 'br' ? brotliDecompressSync : gunzipSync
    const [, header, item] = `${unpack(await buffer(request))}`.split('\n')
    if (JSON.parse(header!).type === 'event') events.push(JSON.parse(item!))
    response.end('{}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { events, dsn: `http://key@127.0.0.1:${(server.address() as AddressInfo).port}/1` }
}

test('Sentry gets one event for each job that dies, with its task, id and duration', async ({ skip }) => {
  skip(missing('pytest') !== undefined, missing('pytest'))
  const { events, dsn } = await sentry()
  const { queue, cwd } = await project(`import datetime, sentry_sdk
sentry_sdk.init('${dsn}')
@queue.task(takes_job=True)
def bill(job, how):
    if how == 'compensates':
        try: job.step('charge', lambda: 1 / 0)
        finally: job.step('undo', int)
    if how == 'fails' or job.attempt == 1: raise ValueError(how)`)
  const env = { PYTHONPATH: PYTHON_PACKAGE }
  const worker = startProgram(pathOf('pytest')!, ['-B', '-m', 'gomq', 'work', 'tasks'], { cwd, env })
  const options = { kind: 'bill', maxAttempts: 3, retry: { delaysMs: [0] } }
  const ids = []
  for (const how of ['recovers', 'fails', 'compensates']) {
    const job = await queue.add({ how }, options)
    await job.result().catch(() => undefined)
    ids.push(job.id)
  }
  await expect.poll(() => events.length, POLL).toBeGreaterThanOrEqual(2)
  worker.kill('SIGTERM')
  await worker.exitCode
  expect(events.map(({ logentry }) => logentry.formatted.replace(/[\d.]+ s$/, 'N s'))).toEqual([
    `job ${ids[1]} of bill in ${queue.name} has failed in attempt 3 of 3, after N s`,
    `job ${ids[2]} of bill in ${queue.name} has failed in attempt 1 of 3, after N s`,
  ])
  expect(worker.stderr.match(/WARNING gomq.* has failed/g)).toHaveLength(3)
})

test.for([
  ['def', 'def'],
  ['def', 'async def'],
  ['async def', 'def'],
  ['async def', 'async def'],
])('a setup with %s is entered before a task with %s, and left at the end', async ([setup, task]) => {
  const isAsync = setup === 'async def'
  const { queue, cwd } = await project(`pool = contextvars.ContextVar('pool')
@contextlib.${isAsync ? 'asynccontextmanager' : 'contextmanager'}
${setup} lifespan():
    pool.set(${isAsync ? 'asyncio.get_running_loop()' : 'None'})
    yield
    ${isAsync ? 'await asyncio' : 'time'}.sleep(1.5)
    print('left')
@queue.task
${task} check(): return ${task === 'def' ? 'pool.get() is None or pool.get().is_running()' : 'pool.get() in (None, asyncio.get_running_loop())'}`)
  const worker = startPython(['-m', 'gomq', 'work', 'tasks', '--setup', 'tasks:lifespan'], { cwd })
  expect([await (await queue.add({}, { kind: 'check' })).result(), worker.stdout]).toEqual([true, ''])
  worker.kill('SIGTERM')
  expect([await worker.exitCode, worker.stdout]).toEqual([0, 'left\n'])
  expect(worker.stderr).not.toContain('Traceback')
})

test('an async setup that raises ends the worker', async () => {
  const worker = (await pythonScene(broker)).work(
    'setup=lifespan',
    'import contextlib\n@contextlib.asynccontextmanager\nasync def lifespan(): yield 1 / 0',
  )
  expect([await worker.exitCode, worker.stderr]).toEqual([1, expect.stringContaining('ZeroDivisionError')])
})

test('the health file is fresh from the end of setup to the end of the worker, also during a long job', async () => {
  const { queue, work } = await pythonScene(broker)
  const folder = temporaryDirectory()
  const [health, open] = [join(folder, 'health'), join(folder, 'open')]
  const load = `def load():\n    print('loading')\n    while not os.path.exists('${open}'): time.sleep(0.02)`
  const worker = work(`setup=load, health_file='${health}', close_timeout=0`, load)
  await expect.poll(() => worker.stdout, POLL).toContain('loading')
  expect(existsSync(health)).toBe(false)
  writeFileSync(open, '')
  await resultOf(queue, '1')
  await queue.add('time.sleep(99)')
  const sinceMs = Date.now()
  await expect.poll(() => statSync(health).mtimeMs, POLL).toBeGreaterThan(sinceMs + 1000)
  worker.kill('SIGTERM')
  expect([await worker.exitCode, existsSync(health)]).toEqual([0, false])
})
