import type { Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { cameFrom, type TargetLog } from '../../src/messages/target-log.js'

const runsFrom = (offset: number) => [{ id: 'run', startOffset: offset as Offset }]
const YOUNG: TargetLog = { end: { run: 'run', offset: 99 }, runs: runsFrom(0), skipped: [], storeIds: undefined }
const OLD: TargetLog = { ...YOUNG, runs: runsFrom(50), storeIds: ['store'] }
const RESTORED: TargetLog = { ...OLD, skipped: [[20, 50]] }

test.for([
  ['the same run', 'yes', YOUNG, 5, ['other', 'run']],
  ['another log', 'no', YOUNG, 5, ['other']],
  ['a forgotten run of the same directory', 'yes', OLD, 5, ['store']],
  ['another directory', 'no', OLD, 5, ['other']],
  ['a run that may be forgotten', 'maybe', { ...OLD, storeIds: undefined }, 5, ['other']],
  ['an offset that was restored', 'maybe', RESTORED, 19, ['other']],
  ['an offset that a restore has lost', 'no', RESTORED, 20, ['other']],
  ['an old backup, with hidden members', 'maybe', YOUNG, 5, ['unknown-cluster']],
  ['an old backup, in a cluster', 'maybe', { ...YOUNG, storeIds: ['a', 'b'] }, 5, ['unknown-cluster']],
  ['an old backup, on another single broker', 'no', OLD, 5, ['unknown-cluster']],
  ['an export of 0.6.0', 'maybe', YOUNG, 99, undefined],
  ['an export of 0.6.0 from a longer log', 'no', YOUNG, 100, undefined],
] as const)('a job of %s came from this log: %s', ([, answer, log, offset, notInto]) => {
  expect(cameFrom(log, { offset, notInto })).toBe(answer)
})
