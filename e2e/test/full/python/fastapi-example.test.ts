import { join } from 'node:path'
import { freePort } from '@gomq/test-support'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { PYTHON_PACKAGE, startProgram } from '../../support/workers/worker-process.js'

const EXAMPLE = join(PYTHON_PACKAGE, '../../examples/python/fastapi_app')

const valuesIn = (events: string) => [...events.matchAll(/^data: (.*)$/gm)].map(([, data]) => JSON.parse(data!))

test('the FastAPI server holds 500 waits through a restart of the broker, and still adds and ends', async ({
  skip,
}) => {
  skip(missing('fastapi') !== undefined, missing('fastapi'))
  await using broker = await BrokerProcess.start()
  const port = await freePort()
  const env = { PYTHONPATH: PYTHON_PACKAGE, GOMQ_URLS: broker.httpUrl, PORT: `${port}` }
  const start = (...args: string[]) => startProgram(pathOf('fastapi')!, ['-B', ...args], { cwd: EXAMPLE, env })
  const request = (user: string, path: string, headers = {}, init: RequestInit = {}) =>
    fetch(`http://127.0.0.1:${port}${path}`, {
      ...init,
      // Uvicorn closes an idle connection after five seconds, which would race with its reuse on a busy machine.
      headers: { connection: 'close', authorization: `Basic ${btoa(`${user}:${user}-secret`)}`, ...headers },
    })
  const ask = async (text: string) => {
    const init = { method: 'POST', body: JSON.stringify({ text }) }
    const response = await request('ann', '/questions', { 'content-type': 'application/json' }, init)
    return `/questions/${((await response.json()) as { id: string }).id}/answer`
  }
  const openStreams = async (path: string) => {
    const streams = await Promise.all(Array.from({ length: 500 }, () => request('ann', path)))
    expect(new Set(streams.map(({ status }) => status))).toEqual(new Set([200]))
    return streams
  }

  const server = start('server.py')
  await expect.poll(() => server.stderr).toContain('Uvicorn running')
  expect(await (await request('ann', '/')).text()).toContain('EventSource')
  const path = await ask('why?')
  const refused = [request('eve', path), request('bob', path), request('ann', '/questions/none/answer')]
  expect((await Promise.all(refused)).map(({ status }) => status)).toEqual([401, 404, 404])

  // No worker runs yet, so no stream can end before these calls do.
  const streams = await openStreams(path)
  await ask('before')
  await broker.kill()
  await broker.restart()
  await ask('after')

  const worker = start('-m', 'gomq', 'work', 'tasks', '--concurrency', '100')
  const texts = await Promise.all(streams.map((stream) => stream.text()))
  expect(texts.map(valuesIn)).toEqual(Array(500).fill(['You ', 'asked: ', 'why? ', 'done']))
  const resumed = await request('ann', path, { 'last-event-id': /^id: (.*)$/m.exec(texts[0]!)![1]! })
  expect(valuesIn(await resumed.text())).toEqual(['asked: ', 'why? ', 'done'])
  worker.kill('SIGTERM')
  expect(await worker.exitCode).toBe(0)

  const unanswered = await openStreams(await ask('never'))
  server.kill('SIGTERM')
  await Promise.allSettled([server.exitCode, ...unanswered.map((stream) => stream.text())])
  expect(server.stderr).toContain('Finished server process')
})
