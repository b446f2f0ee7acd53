import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { startTestBroker } from '@gomq/broker/testing'
import { connect, type Worker } from '@gomq/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '../../../support/temporary-directory.js'
import { until } from '../../../support/until.js'

const options = { group: 'g', from: 'earliest', retry: { delaysMs: [0] } } as const

async function start() {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close({ timeoutMs: 1000 }))
  const directory = temporaryDirectory()
  const file = (name: string, text: string): URL => {
    writeFileSync(join(directory, name), text)
    return pathToFileURL(join(directory, name))
  }
  return { mq, file, directory }
}

/** The events of a worker, as text. */
function eventsOf(worker: Worker): string[] {
  const events: string[] = []
  worker.on('completed', ({ message, result }) => events.push(`${message.text}: ${JSON.stringify(result)}`))
  worker.on('failed', ({ message, error }) => events.push(`${message.text} failed: ${error}`))
  worker.on('dead', ({ message, error }) => events.push(`${message.text} dead: ${error}`))
  return events
}

test('a handler in a file runs in several threads at the same time, and does not block the event loop of the program', async () => {
  const { mq, file, directory } = await start()
  const handler = file(
    'invoice.mjs',
    `import { existsSync, writeFileSync } from 'node:fs'
    import { threadId } from 'node:worker_threads'
    export default async (message) => {
      writeFileSync(new URL(message.key, import.meta.url), '')
      while (!existsSync(new URL('end', import.meta.url)));
      const { topic, key, value, attempt, offset, headers, timestamp } = message
      return { threadId, topic, key, value, attempt, offset, trace: headers.trace, isNow: Date.now() - timestamp < 60_000 }
    }`,
  )
  const acks = await Promise.all(
    [1, 2].map((id) => mq.publish('jobs/invoice', { id }, { key: `k${id}`, headers: { trace: `t${id}` } })),
  )
  const results: { threadId: number }[] = []
  const worker = mq.worker('jobs/invoice', { ...options, concurrency: 2 }, handler)
  worker.on('completed', ({ result }) => results.push(result as { threadId: number }))
  // The handlers compute until this event loop has seen both of them at work.
  await until('both compute', async () => ['k1', 'k2'].every((key) => existsSync(join(directory, key))))
  file('end', '')
  await until('both are done', async () => results.length === 2)
  expect(new Set(results.map(({ threadId }) => threadId)).size).toBe(2)
  for (const [i, ack] of acks.entries())
    expect(results).toContainEqual({
      threadId: expect.any(Number),
      topic: 'jobs/invoice',
      key: `k${i + 1}`,
      value: { id: i + 1 },
      attempt: 1,
      offset: ack.offset,
      trace: `t${i + 1}`,
      isNow: true,
    })
  await worker.close()
})

test("an exception or a call in the handler's thread has the same effect as in the program, and a thread that ends costs one attempt", async () => {
  const { mq, file } = await start()
  const handler = file(
    'handler.mjs',
    `class BankError extends Error { name = 'BankError'; code = 'CLOSED' }
    const acts = {
      throws: () => { throw new BankError('no answer') },
      fails: (message) => message.fail('no such customer'),
      exits: () => process.exit(3),
      crashes: () => new Promise(() => setTimeout(() => { throw new Error('in a timer') })),
      forgets: () => new Promise(() => { void Promise.reject(new Error('not awaited')) }),
      acks: async (message) => { await message.extend(); await message.ack(); return () => 'no copy' },
    }
    export default (message) => message.attempt === 2 ? 'again' : acts[message.text](message)`,
  )
  await mq.publishAll('jobs', ['throws', 'fails', 'exits', 'crashes', 'forgets', 'acks'])
  const worker = mq.worker('jobs', options, handler)
  const events = eventsOf(worker)
  const codes: unknown[] = []
  worker.on('failed', ({ error }) => codes.push((error as { code?: unknown }).code))
  await until('all is told', async () => events.length === 10)
  expect(events.sort()).toEqual([
    'acks: undefined',
    'crashes failed: Error: in a timer',
    'crashes: "again"',
    expect.stringMatching(/^exits failed: Error: the thread of .*handler.mjs ended with code 3$/),
    'exits: "again"',
    'fails dead: Error: no such customer',
    'forgets failed: Error: not awaited',
    'forgets: "again"',
    'throws failed: BankError: no answer',
    'throws: "again"',
  ])
  expect(codes).toContain('CLOSED')
  await worker.close()
})

test('a thread that hangs is ended after timeoutMs, and when its worker closes', async () => {
  const { mq, file } = await start()
  const handler = file(
    'hangs.mjs',
    `export default async ({ text, signal, attempt }) => {
      if (text === 'computes') for (;;);
      await new Promise((resolve) => signal.addEventListener('abort', resolve))
    }`,
  )
  await mq.publish('jobs', 'computes')
  const worker = mq.worker('jobs', { ...options, maxAttempts: 1, timeoutMs: 200 }, handler)
  const events = eventsOf(worker)
  await until('it has failed', async () => events.length === 1)
  expect(events).toEqual(['computes dead: GomqError: the handler did not end within 200 ms'])
  await worker.close()

  await mq.publish('more', 'computes')
  const other = mq.worker('more', { ...options, group: 'h' }, handler)
  await until('it computes', async () => other.isWorking)
  await other.close({ timeoutMs: 100 })
  expect(other.isWorking).toBe(false)
})

test("a thread's handler ends its work after the worker's signal, and its message is done", async () => {
  const { mq, file, directory } = await start()
  const started = join(directory, 'begun')
  const handler = file(
    'slow.mjs',
    `import { writeFileSync } from 'node:fs'
     export default async ({ signal }) => {
       const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve))
       writeFileSync(${JSON.stringify(started)}, '')
       await aborted
       await new Promise((resolve) => setTimeout(resolve, 1500))
       return 'ok'
     }`,
  )
  await mq.publish('jobs', 'a')
  const stop = new AbortController()
  const worker = mq.worker('jobs', { ...options, signal: stop.signal }, handler)
  const events = eventsOf(worker)
  await until('the handler has begun', async () => existsSync(started))
  stop.abort()
  await worker.done
  expect(events).toEqual(['a: "ok"'])
})

test("the handler's file may be CommonJS or compiled by TypeScript, and .ts and .js stand for each other if only one of them exists", async () => {
  const { mq, file, directory } = await start()
  file('plain.cjs', `module.exports = async (message) => 'plain ' + message.text`)
  file(
    'compiled.cjs',
    `Object.defineProperty(exports, '__esModule', { value: true }); exports.default = (message) => 'compiled ' + message.text`,
  )
  file('built.mjs', `export default (message) => 'built ' + message.text`)
  const files = [
    join(directory, 'plain.cjs'),
    join(directory, 'compiled.cjs'),
    pathToFileURL(join(directory, 'built.mts')),
  ]
  await mq.publish('jobs', 'a')
  for (const [i, handler] of files.entries()) {
    const worker = mq.worker('jobs', { ...options, group: `g${i}` }, handler)
    const events = eventsOf(worker)
    await until('it is done', async () => events.length === 1)
    expect(events).toEqual([`a: "${['plain', 'compiled', 'built'][i]} a"`])
    await worker.close()
  }
})

test('a file that is missing or cannot be loaded ends the worker, and its messages stay', async () => {
  const { mq, file, directory } = await start()
  expect(() => mq.worker('jobs', options, join(directory, 'none.js'))).toThrow(
    /handler's file .*none.js does not exist/,
  )
  expect(() => mq.worker('jobs', options, './none.js')).toThrow(/expected a function, or the URL or absolute path/)
  await mq.publish('jobs', 'a')
  const broken = {
    'syntax.mjs': [`export default (`, /syntax.mjs cannot be loaded: SyntaxError/],
    'nothing.mjs': [
      `export const handler = () => {}`,
      /nothing.mjs cannot be loaded: Error: its default export is not a function/,
    ],
    'imports.mjs': [
      `import './none.mjs'; export default () => {}`,
      /imports.mjs cannot be loaded: Error: Cannot find module/,
    ],
    'exits.mjs': [`process.exit(0)`, /exits.mjs cannot be loaded: Error: the thread of .* ended with code 0/],
  } as const
  for (const [name, [text, message]] of Object.entries(broken)) {
    const { done } = mq.worker('jobs', options, file(name, text))
    await expect(done).rejects.toThrow(message)
  }
  const { value } = await (await mq.subscribe('jobs', options)).next()
  expect(value).toMatchObject({ text: 'a', attempt: 1 })
})

test('a thread that fails to start ends no other message, and costs no attempt', async () => {
  const { mq, file } = await start()
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const handler = file(
    'connects.mjs',
    `import { existsSync } from 'node:fs'
    import { setTimeout } from 'node:timers/promises'
    if (existsSync(new URL('refuse', import.meta.url))) throw new Error('too many connections')
    export default async ({ attempt }) => {
      while (!existsSync(new URL('end', import.meta.url))) await setTimeout(10)
      return attempt
    }`,
  )
  await using worker = mq.worker('jobs', { ...options, maxAttempts: 1, concurrency: 2 }, handler)
  const events = eventsOf(worker)
  await worker.ready
  file('refuse', '')
  await mq.publishAll('jobs', ['a', 'b'])
  await expect.poll(() => warn.mock.calls.join()).toMatch('too many connections')
  file('end', '')
  await expect.poll(() => events).toEqual(['a: 1', 'b: 1'])
})
