import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { connect, type Job } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { gate } from '../../support/clients/job-world.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

/** Serves a job with Hono. `/copy` uses a second copy of the client, and `/run` runs more of the program. */
const PROGRAM = `
  import { once } from 'node:events'
  import { createRequire } from 'node:module'
  import { serve } from '@hono/node-server'
  import { Hono } from 'hono'
  import { onExit } from 'signal-exit'
  import { connect } from '@gomq/client'
  const [url, id] = process.argv.slice(1)
  const copy = createRequire(process.cwd() + '/')('@gomq/client')
  const [job, ofCopy] = [await connect(url), await copy.connect(url)].map((mq) => mq.queue('q').job(id))
  const close = () => server.close(() => process.exit(0))
  const app = new Hono()
    .get('/', (c) => job.serveOutput(c.req.raw))
    .get('/copy', (c) => ofCopy.serveOutput(c.req.raw))
    .get('/late', async (c) => {
      console.log('asked')
      await once(process, 'SIGTERM')
      return job.serveOutput(c.req.raw)
    })
    .get('/run', (c) => c.text(String(eval(c.req.query('code')))))
  const server = serve({ fetch: app.fetch, port: 0, hostname: '127.0.0.1' }, ({ port }) => console.log(String(port)))`

async function startServer(brokerUrl: string, job: Job) {
  const cwd = fileURLToPath(new URL('../../..', import.meta.url))
  const child = spawn(process.execPath, ['--input-type=module', '--eval', PROGRAM, brokerUrl, job.id], { cwd })
  onTestFinished(() => void child.kill('SIGKILL'))
  const ended = once(child, 'exit').then(([code, signal]) => code ?? signal)
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  const nextLine = async () => (await lines.next()).value
  const port = await nextLine()
  const open = async (path = '/', headers = {}) => {
    const [page] = await once(get({ host: '127.0.0.1', port, path, headers, agent: false }), 'response')
    return (page as IncomingMessage).on('error', () => {})
  }
  const run = async (code: string) => text(await open(`/run?code=${encodeURIComponent(code)}`))
  const stop = (signal: NodeJS.Signals = 'SIGTERM') => {
    child.kill(signal)
    return ended
  }
  return { open, run, nextLine, stop }
}

/** A server for a job that writes these chunks, waits for `resumed`, and writes a last one. */
async function scene(chunks = ['first']) {
  const { url } = await embeddedBroker()
  const mq = await connect(url)
  onTestFinished(() => mq.close())
  const [written, resumed] = [gate(), gate()]
  onTestFinished(() => resumed.open())
  mq.queue('q').work(async (running) => {
    for (const chunk of chunks) await running.write(chunk)
    written.open()
    await resumed.opened
    await running.write('last')
  })
  const job = await mq.queue('q').add('')
  await written.opened
  return { ...(await startServer(url, job)), resumed, startNext: () => startServer(url, job) }
}

test.for(['SIGTERM', 'SIGINT'] as const)(
  '%s ends the streams, and a page resumes at the next server',
  async (signal) => {
    const { open, run, stop, resumed, startNext } = await scene()
    await run(`process.once('${signal}', close)`)
    let events = ''
    const page = (await open()).on('data', (data) => (events += data))
    await expect.poll(() => events).toContain('"first"')
    expect(await Promise.all([stop(signal), once(page, 'end')])).toEqual([0, []])
    expect(events.match(/(?<=event: )\w+/g)).toEqual(['message', 'end'])
    resumed.open()
    const rest = await text(await (await startNext()).open('/', { 'last-event-id': /id: (.*)/.exec(events)![1] }))
    expect(rest.match(/(?<=data: )"\w+"|finished/g)).toEqual(['"last"', 'finished'])
  },
)

test.for([
  ['has no handler', '', 'SIGTERM'],
  ['has no handler, and is blocked', 'setTimeout(() => { console.log(); for (;;); }, 0)', 'SIGTERM'],
  ['handles only another signal', "process.on('SIGINT', close)", 'SIGTERM'],
  ['has only a hook of signal-exit', 'onExit(() => {})', 'SIGTERM'],
  ['has a hook of signal-exit and a handler', "onExit(() => {}); process.on('SIGTERM', close)", 0],
  ['puts a handler first', "process.prependOnceListener('SIGTERM', close)", 0],
  [
    'puts a handler first that exits only if it is alone',
    "process.prependListener('SIGTERM', () => process.exit(process.listenerCount('SIGTERM')))",
    1,
  ],
  [
    'counts the listeners after its cleanup',
    "process.on('SIGTERM', () => setImmediate(() => process.exit(process.listenerCount('SIGTERM'))))",
    1,
  ],
  [
    'removes its handler later, and sends itself the signal',
    `const handle = () => setImmediate(() => process.off('SIGTERM', handle).kill(process.pid))
    process.on('SIGTERM', handle)`,
    'SIGTERM',
  ],
  [
    'takes over the listeners, and calls them itself',
    `process.on('SIGTERM', close)
    process.nextTick(() => {
      const listeners = process.listeners('SIGTERM')
      process.removeAllListeners('SIGTERM').once('SIGTERM', () => listeners.forEach((call) => call()))
    })`,
    0,
  ],
  ['handles the signal twice', "let n = 0; process.on('SIGTERM', () => n++ ? close() : process.kill(process.pid))", 0],
] as const)('with pages at two copies of the client, a program ends that %s', async ([name, code, outcome]) => {
  const { open, run, nextLine, stop } = await scene()
  for (const path of ['/', '/copy']) (await open(path)).resume()
  await run(code)
  // The answer may come before the code's next tick, and Node.js loses a signal whose listeners are then all removed.
  await (name.endsWith('blocked') ? nextLine() : run('0'))
  expect(await stop()).toBe(outcome)
})

test("all streams share one listener, which goes with the program's last one", async () => {
  const { open, run } = await scene()
  await run("process.on('SIGTERM', close).on('SIGTERM', close)")
  for (let i = 0; i < 12; i++) await open(i % 2 ? '/copy' : '/')
  const removeOne = "[process.listenerCount('SIGTERM'), process.off('SIGTERM', close).listenerCount('SIGTERM')]"
  expect([await run(removeOne), await run(removeOne)]).toEqual(['3,2', '2,0'])
})

test('a stream that begins after the signal ends too', async () => {
  const { open, run, nextLine, stop } = await scene()
  await run("process.once('SIGTERM', close)")
  ;(await open()).destroy()
  const late = open('/late').then(text)
  await nextLine()
  expect([await stop(), await late]).toEqual([0, expect.stringContaining('heartbeat')])
})

test('a page that does not read is cut off', async () => {
  const { open, run, stop } = await scene(Array(240).fill('x'.repeat(100_000)))
  await run("process.once('SIGTERM', close); server.once('request', (_, response) => (globalThis.stalled = response))")
  await open()
  // Meanwhile another page reads all of it.
  let bytes = 0
  ;(await open()).on('data', ({ length }) => (bytes += length))
  await expect.poll(() => bytes).toBeGreaterThan(24_000_000)
  await expect.poll(() => run('stalled.writableNeedDrain')).toBe('true')
  expect(await stop()).toBe(0)
})
