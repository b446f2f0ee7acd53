import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type Given, groupsOf } from '../../src/messages/payloads.js'
import type { Payload, PlainValue } from '../../src/messages/publisher.js'
import { Reporter } from '../../src/output/reporter.js'

const reporter = new Reporter({ write: () => true }, true)
const never = new Promise<void>(() => {})

async function groups(given: Given): Promise<(readonly Payload[])[]> {
  const all: (readonly Payload[])[] = []
  for await (const group of groupsOf(given, reporter, never)) all.push(group)
  return all
}

test('the words of a command line are one group', async () => {
  expect(await groups({ words: ['a', 'b'] })).toEqual([['a', 'b']])
})

test('a count repeats all words in their order, in small groups', async () => {
  const all = await groups({ words: ['a', 'b', 'c'], count: 1111 })
  expect(all.flat()).toEqual(Array.from({ length: 1111 }, () => ['a', 'b', 'c']).flat())
  for (const group of all) expect(group.length).toBeLessThanOrEqual(1000)
})

test('{{n}} counts on through all groups, and large messages come in smaller groups', async () => {
  expect((await groups({ words: ['{{n}}', 'x'], count: 1500, template: true })).flat().at(-2)).toBe('2999')
  const large = await groups({ words: ['{{random:1000000}}'], count: 5, template: true })
  expect(large.map((group) => group.length)).toEqual([2, 2, 1])
})

test('messages before an invalid template are still published', async () => {
  const seen: Payload[] = []
  const reading = (async () => {
    for await (const group of groupsOf({ words: ['{{n}}', '{{m}}'], template: true }, reporter, never))
      seen.push(...group)
  })()
  await expect(reading).rejects.toThrow('"{{m}}" is no placeholder')
  expect(seen).toEqual(['1'])
})

test('with --json-value the value that the JSON stands for is published, from words and templates', async () => {
  const values = async (given: Given) =>
    (await groups({ ...given, jsonValue: true })).flat().map((message) => (message as PlainValue).value)
  expect(await values({ words: ['{"id":7}', '[1,"ü"]', ' null '] })).toEqual([{ id: 7 }, [1, 'ü'], null])
  expect(await values({ words: ['{"n":{{n}}}'], count: 2, template: true })).toEqual([{ n: 1 }, { n: 2 }])
  await expect(values({ words: ['{"a":"x,}", "b":[7,],}'] })).rejects.toThrow(
    'message 1 is not valid JSON in line 1, column 20: a value is expected here; put no comma before a closing bracket',
  )
  await expect(values({ words: ['1', '{id:7}'] })).rejects.toThrow(
    'message 2 is not valid JSON in line 1, column 2: this is not a value; text needs straight double quotes (") around it',
  )
})

test('an interval separates messages, and there is none before the first or after the last', async () => {
  const sleep = vi.spyOn(timers, 'setTimeout').mockResolvedValue(undefined)
  syncBuiltinESMExports()
  onTestFinished(() => {
    sleep.mockRestore()
    syncBuiltinESMExports()
  })
  expect(await groups({ words: ['a', 'b', 'c'], interval: 50 })).toEqual([['a'], ['b'], ['c']])
  expect(sleep.mock.calls.map(([ms]) => ms)).toEqual([50, 50])
})

test('the end signal stops repetition and pauses at once', async () => {
  let resolve!: () => void
  const end = new Promise<void>((settle) => (resolve = settle))
  let count = 0
  for await (const _ of groupsOf({ words: ['a'], count: 1e12 }, reporter, end)) if (++count === 3) resolve()
  expect(count).toBeLessThanOrEqual(4)
  for await (const _ of groupsOf({ words: ['a', 'b'], interval: 1e9 }, reporter, end)) count++
  let isSecond = false
  const later = new Promise<void>((settle) => setTimeout(settle, 20))
  for await (const [message] of groupsOf({ words: ['a', 'b'], interval: 1e9 }, reporter, later))
    isSecond = message === 'b'
  expect(isSecond).toBe(false)
})
