import { expect, test } from 'vitest'
import { createLogger } from '../../../src/node/logging/logger.js'
import { readableLine } from '../../../src/node/logging/readable-line.js'

/** What a terminal shows of the line that `log` writes. */
function shown(log: (logger: ReturnType<typeof createLogger>) => void): string {
  let text = ''
  log(createLogger('info', 'b1', { write: (line) => void (text += readableLine(line)) }))
  return text
}

test('a line has the time, the event, and its details', () => {
  expect(shown((log) => log.warn({ freeBytes: 7, reason: 'no room left', path: '/data' }, 'the disk is full'))).toMatch(
    /^\d\d:\d\d:\d\d WARN {2}the disk is full {2}freeBytes=7 reason="no room left" path=\/data\n$/,
  )
  expect(shown((log) => log.info({}, 'ready'))).toMatch(/ info {2}ready\n$/)
})

test('text from outside can neither move the cursor nor begin a new line', () => {
  const text = shown((log) => log.info({ clientId: 'a\nb\u001b[2J\u202ec' }, 'a client\r'))
  expect(text.match(/[\p{Cc}\p{Cf}]/gu)).toEqual(['\n'])
})

test('a bug is logged with its stack', () => {
  expect(shown((log) => log.error({ err: new Error('it broke') }, 'a bug'))).toMatch(
    /ERROR a bug\n {2}Error: it broke\n {2,}at /,
  )
})

test.each([
  [{ reason: 'the consumer was lost', jobError: 'the worker was lost' }, 'reason="the worker was lost"'],
  [{ topic: '$queues/q/$0', offset: 7, attempts: 1, reason: 'no group' }, 'attempts=1 reason="no group"'],
  [{ change: 'tenants none -> {"by":{"topicLevel":4}}' }, 'change="tenants none -> on"'],
])('only a terminal reads %j in the words of queues', (fields, text) => {
  const json = JSON.stringify({
    level: 40,
    time: new Date(),
    group: '$queues/q',
    messages: 2,
    ...fields,
    msg: 'a consumer group was made or changed',
  })
  expect(readableLine(json, true).slice(15)).toBe(`a queue was made or changed  queue=q jobs=2 ${text}\n`)
  expect(readableLine(json)).toContain('a consumer group was made or changed  group=$queues/q messages=2')
})
