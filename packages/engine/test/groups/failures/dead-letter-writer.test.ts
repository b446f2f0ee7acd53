import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { working } from '../../support/group-bench.js'

test('dead letters wait while they would take the rest of the reserve, and go on by themselves', () => {
  const bench = working(['a', 'b'])
  const [first, second] = bench.takeHanded(1)
  const diskFullError = new GomqError('DISK_FULL', 'the disk is full')
  bench.engine.handleDiskSpace(diskFullError, 10)
  bench.settle(1, [first!], 'dead')
  bench.settle(1, [second!], 'dead')
  expect([bench.takeSettled(1).length, bench.stored('dead/g').length]).toEqual([2, 1])
  bench.engine.handleDiskSpace(undefined)
  bench.commitAll()
  expect(bench.stored('dead/g')).toHaveLength(2)
})

test('a message that is read while its group changes becomes a dead letter afterwards', () => {
  const bench = working(['a'])
  bench.sendSettle(1, bench.takeHanded(1), 'dead')
  bench.engine.commands.groups.put('g', { maxAttempts: 7 }, undefined, bench.nowMs)
  bench.answerRead()
  bench.commitAll()
  expect(bench.stored('dead/g')).toMatchObject([{ text: 'a' }])
})
