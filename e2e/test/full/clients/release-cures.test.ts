import { connect, type GomqClient } from '@gomq/client'
import { expect, test } from 'vitest'
import { gate, reaches } from '../../support/clients/job-world.js'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { nodeProgram } from '../../support/processes/node-program.js'
import { startProgram } from '../../support/workers/worker-process.js'

// The code of the page on upgrading. Each block also runs without its cure.

const blocks = blocksOf(readPage('docs/operating/upgrading.md'))
const [EXCLUSIVE = '', REPEAT = '', SKIP = ''] = blocks.map(({ text }) => text)

/** Runs a block with the variables that it takes from its program. */
function run(code: string, variables: object): Promise<unknown> {
  return new Function(...Object.keys(variables), `return (async () => {${code}})()`)(...Object.values(variables))
}

test.for([
  ['with exclusive, one sync of a shop is under way', EXCLUSIVE, 1],
  ['with false, each change begins another', EXCLUSIVE.replace('exclusive: true', 'exclusive: false'), 3],
] as const)('%s', async ([, code, underWay]) => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const [syncs, pages] = [mq.queue('syncs'), mq.queue('pages')]
  const stored: unknown[] = []
  await run(code, { mq, syncs, pages, store: (value: unknown) => void stored.push(value) })
  const sync = (unique: string) => syncs.add(unique, { unique, uniqueWhile: 'waiting' })
  const changes = []
  for (let i = 0; i < 3; i++) {
    changes.push(await sync('shop'))
    // The worker has passed the change when it has run a later job.
    await reaches(await sync(`other shop ${i}`), { state: 'blocked' })
  }
  expect(await pages.counts()).toMatchObject({ queued: underWay + 3 })

  pages.work(() => {})
  await Promise.all(changes.map((job) => job.result()))
  expect(stored.filter((value) => value === 'shop').length, 'a sync follows the last change').toBeGreaterThan(1)
})

const ONCE = REPEAT.replace('retries = 2', 'retries = 0')

test.for([
  ['a request that is sent again outlives its worker', REPEAT, 120],
  ['a request without failFast outlives its worker', ONCE.replace(', { failFast: true }', ''), 120],
  ['a request with failFast fails with its worker', ONCE, 'RESPONDER_FAILED'],
] as const)('%s', async ([, code, outcome]) => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const hangs = `const { connect } = await import('${import.meta.resolve('@gomq/client')}')
    const mq = await connect('${broker.url}')
    await mq.worker('quote', { group: 'quotes' }, () => new Promise(() => console.log('asked'))).ready
    console.log('ready')`
  const first = startProgram(nodeProgram(), ['--input-type=module', '-e', hangs], {})
  await expect.poll(() => first.stdout).toContain('ready')
  const patient: Pick<GomqClient, 'request'> = {
    request: (topic, value, options) => mq.request(topic, value, { ...options, timeoutMs: 120_000 }),
  }
  const answer = run(`${code}\nreturn (await quote('lamp')).value`, { mq: patient }).catch(({ code }) => code)
  await expect.poll(() => first.stdout).toContain('asked')
  await mq.worker('quote', { group: 'quotes' }, (request) => request.reply(120)).ready
  first.kill('SIGKILL')
  expect(await answer).toBe(outcome)
})

test.for([
  ['a slow reader that skips old messages shows the newest value next', SKIP, [0, 4]],
  ['one that does not shows every old value first', SKIP.replace(/.*continue\n/, ''), [0, 1, 2, 3, 4]],
] as const)('%s', async ([, code, expected]) => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const temperatures = await mq.subscribe('temperature', { qos: 0, prefetch: { messages: 1 } })
  const [shown, display] = [[] as unknown[], gate()]
  let nowMs = Date.now()
  const show = (value: unknown) => shown.push(value) && display.opened
  const reading = run(code, { temperatures, show, Date: { now: () => nowMs } })
  for (let value = 0; value < 5; value++) {
    nowMs += 2000
    await mq.publish('temperature', value, { qos: 0, timestamp: nowMs })
    await expect.poll(() => shown).toEqual([0])
  }
  display.open()
  await expect.poll(() => shown.at(-1)).toBe(4)
  expect(shown).toEqual(expected)
  await temperatures.close()
  await reading
})
