import { FEATURE_LEVEL_MAX, type Offset, RETENTION_DEFAULTS } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import { Connection } from '../src/connections/connection.js'
import { retainedOffsetsOf } from '../src/index.js'
import { batchOf } from './support/client-batch.js'
import { EngineBench } from './support/engine-bench.js'

const withCode = (code: string) => expect.objectContaining({ code })

test('the former methods set, survey and remove a policy', () => {
  const bench = new EngineBench()
  const { engine, nowMs } = bench
  const onCommitted = vi.fn()
  bench.publishFrom('a', ['1'])
  engine.putPolicy({ ...RETENTION_DEFAULTS, filter: 'a', maxCount: 1 }, nowMs, onCommitted)
  bench.commitAll()
  const before = bench.logEnd as Offset
  expect(engine.handleSurvey([{ filter: 'a', before }], engine.retentionRules().version, nowMs)).toBe(bench.logEnd)
  bench.commitAll()
  expect(engine.listing.policy('a')).toMatchObject({ before })
  engine.removePolicy('a', nowMs, onCommitted)
  bench.commitAll()
  expect(engine.listing.policy('a')).toBeUndefined()
  expect(onCommitted).toHaveBeenCalledTimes(2)
})

test('they list retained messages, and delete a topic', () => {
  const bench = new EngineBench()
  const onCommitted = vi.fn()
  bench.publishFrom('a', ['1'], { retain: true })
  expect([...bench.engine.retainedOffsets().offsets]).toHaveLength(1)
  expect(retainedOffsetsOf(bench.state).count).toBe(1)
  bench.engine.deleteTopic('a', bench.nowMs, onCommitted)
  bench.commitAll()
  expect(bench.engine.retainedOffsets().count).toBe(0)
  expect(onCommitted).toHaveBeenCalledOnce()
})

test('they publish together, and raise the feature level', () => {
  const bench = new EngineBench()
  expect(bench.engine.publishTogether([batchOf('a', ['1']), batchOf('b', ['2'])], bench.nowMs)).toHaveLength(2)
  bench.engine.needFeatureLevel(FEATURE_LEVEL_MAX, 'a test', bench.nowMs)
  bench.commitAll()
  expect(bench.dataBatches()).toHaveLength(2)
  expect(bench.controlRecords().at(-1)).toMatchObject({ kind: 'featureLevel', level: FEATURE_LEVEL_MAX })
})

test('they forget a durable subscription and a session', () => {
  const bench = new EngineBench()
  const { engine, nowMs } = bench
  const onCommitted = vi.fn()
  bench.connect(1, 'c', { cleanSession: false })
  bench.subscribe(1, 1, ['a'], { name: 'one' })
  bench.subscribe(1, 2, ['b'], { name: 'two' })
  bench.leave(1)
  engine.forgetSubscription('c', 'one', nowMs, onCommitted)
  bench.commitAll()
  expect(bench.state.durables.countOf('c')).toBe(1)
  engine.forgetSession('c', nowMs, onCommitted)
  bench.commitAll()
  expect(bench.state.durables.countOf('c')).toBe(0)
  expect(onCommitted).toHaveBeenCalledTimes(2)
})

test('changeUsers reaches the users', () => {
  const { engine, nowMs } = new EngineBench()
  expect(() => engine.changeUsers({ kind: 'removeUser', name: 'ann' }, nowMs)).toThrow(withCode('NO_SUCH_USER'))
})

test('before the engine leads, a survey is ignored and a command is refused', () => {
  const bench = new EngineBench()
  bench.crash({ commits: false })
  expect(bench.engine.handleSurvey([], 0, bench.nowMs)).toBeUndefined()
  expect(() => bench.engine.removePolicy('a', bench.nowMs)).toThrow(withCode('NO_LEADER'))
})

test('isDoor makes a connection shared', () => {
  expect(new Connection(1, { remote: 'http', isDoor: true }, 0).isShared).toBe(true)
})
