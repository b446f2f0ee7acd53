import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { startTestBroker } from '@gomq/broker/testing'
import { expect, test } from 'vitest'

/** It needs a process of its own, because the client warns only once in each. */
const PROGRAM = `
import { connect } from '@gomq/client'
process.on('warning', ({ message }) => console.log(message))
const mq = await connect(process.argv[1])
const worker = mq.worker('t', { group: 'g', from: 'earliest', keepMs: 1000 }, (message) => message.ack({ wholeGroup: true }))
for (let round = 0; round < 2; round++) {
  await (await mq.group('g').add('t', 1, { maxAttempts: 1 })).result()
  await mq.publish('other', 1, { unique: 'one' })
  await mq.subscribe('other', { concurrency: 2 })
  await mq.queue('q').schedule('s', { cron: '@daily', limit: 3 })
}
await worker.close()
await mq.close()`

test('each call warns once of an option of another call, and still does its work', async () => {
  await using broker = await startTestBroker()
  const args = ['--input-type=module', '-e', PROGRAM, broker.url]
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: new URL('.', import.meta.url) })
  expect(stdout.trimEnd().split('\n').sort()).toEqual([
    'ack ignores the option wholeGroup; it is an option of postpone',
    'add ignores the option maxAttempts; it is an option of subscribe with a group, worker',
    'publish ignores the option unique; it is an option of add',
    'schedule (second argument) ignores the option limit; write maxRuns to limit the number of runs',
    'subscribe without a group ignores the option concurrency; it is an option of worker',
    'worker ignores the option keepMs; it is an option of add',
  ])
})
