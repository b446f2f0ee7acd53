import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { working } from '../../support/group-bench.js'

test('dead letters wait while they would take the rest of the reserve, and go on by themselves', () => {
  const bench = working(['a', 'b'])
  const [first, second] = bench.takeHanded(1)
  const noRoom = new GomqError('DISK_FULL', 'the disk is full')
  bench.engine.handleRoom(noRoom, 10)
  bench.settle(1, [first!], 'dead')
  bench.settle(1, [second!], 'dead')
  expect([bench.takeSettled(1).length, bench.stored('dead/g').length]).toEqual([2, 1])
  bench.engine.handleRoom(undefined)
  bench.commitAll()
  expect(bench.stored('dead/g')).toHaveLength(2)
})
