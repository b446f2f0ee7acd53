import { SESSION_NEVER_EXPIRES, SESSION_UNTIL_EVICTED } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { SESSION_DORMANT_SEC } from '../../src/limits.js'
import { EngineBench } from '../support/engine-bench.js'

const DORMANT_MS = 1000 * SESSION_DORMANT_SEC

function visit(bench: EngineBench, id: number, sessionExpirySec = SESSION_UNTIL_EVICTED, name = 's'): void {
  bench.connect(id, `c${id}`, { sessionExpirySec })
  bench.subscribe(id, 1, ['a'], { name })
  bench.lose(id)
}

test('a client without a stated expiry resumes where it was after a month', () => {
  const bench = new EngineBench()
  visit(bench, 1)
  bench.publishFrom('a', ['stored'])
  bench.pass(4 * DORMANT_MS)
  bench.connect(2, 'c1')
  bench.subscribe(2, 1, ['a'], { name: 's' })
  expect(bench.takeTexts(2)).toEqual(['stored'])
})

test('only dormant sessions free capacity, and the oldest go first', () => {
  const bench = new EngineBench({ sessionsMax: 5 })
  const sessions = () => [1, 2, 3, 4, 5].filter((id) => bench.engine.listing.session(`c${id}`) !== undefined)
  visit(bench, 1, SESSION_NEVER_EXPIRES)
  visit(bench, 2, SESSION_NEVER_EXPIRES, 'mqtt:a')
  for (const id of [3, 4, 5]) {
    bench.pass(1000)
    visit(bench, id)
  }
  visit(bench, 6)
  expect(sessions()).toEqual([1, 2, 3, 4, 5])
  bench.pass(DORMANT_MS)
  visit(bench, 7)
  expect(sessions()).toEqual([1, 4, 5])
})

test('a dormant session holds back a policy that waits for its acknowledgements', () => {
  const bench = new EngineBench()
  bench.putPolicy('a', { isAckedRemoved: true })
  visit(bench, 1)
  bench.publishFrom('a', ['x'])
  const end = bench.logEnd
  visit(bench, 2, SESSION_NEVER_EXPIRES)
  bench.pass(2 * DORMANT_MS)
  bench.raise()
  expect(bench.engine.listing.policies()[0]!.before).toBeLessThan(end)
})

test('the absent reader of such a policy is the one that is furthest behind', () => {
  const bench = new EngineBench()
  const closedAtMs = bench.nowMs
  for (const id of [1, 2]) {
    visit(bench, id)
    bench.publishFrom('a', ['x'])
  }
  const absent = (closedByMs: number) => bench.engine.listing.absentReader(closedByMs)
  bench.putPolicy('b', { isAckedRemoved: true })
  expect(absent(closedAtMs)).toBeUndefined()
  bench.putPolicy('#', { isAckedRemoved: true })
  expect(absent(closedAtMs)).toMatchObject({ clientId: expect.stringContaining('1'), policy: '#', closedAtMs })
  expect(absent(closedAtMs - 1)).toBeUndefined()
})
