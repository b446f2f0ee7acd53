import { expect, test } from 'vitest'
import type { NewJob } from '../../../src/testing/calls.js'
import { EngineQueue, type Limits } from '../../queue-model/engine-queue.js'
import { programOf } from '../../queue-model/steps.js'

function queueWith(job: NewJob, limits: Limits = {}): EngineQueue {
  const keep = { done: { count: 1, ms: 1_000 }, dead: { count: 1, ms: 1_000 } }
  const queue = new EngineQueue(programOf({ keep }, []).settings, limits)
  queue.add([job])
  return queue
}

/** Starts the next job, and lets it wait for new children. */
function suspendNext(queue: EngineQueue, ids: readonly number[]): void {
  queue.startWorker()
  queue.rest()
  const children = ids.map((id) => ({ id }))
  queue.suspend(queue.begin()!.id, { children, after: ids, onChildFailure: undefined, checkpoint: 'c' })
}

test('a job that suspends again and again takes no more memory, and pins no more', () => {
  const queue = queueWith({ id: 1 })
  let child = 1
  const sizeAfter = (rounds: number) => {
    for (let round = 0; round < rounds; round++) {
      suspendNext(queue, [++child])
      queue.complete(child, 'answer')
    }
    queue.passTo(child * 10_000)
    const { count, pinnedCount, kept } = queue.bench.state.jobs
    return [count, pinnedCount, kept.extraBytes]
  }
  const early = sizeAfter(3)
  expect(sizeAfter(120)).toEqual(early)
})

test('a removal in pages takes a suspended job before its children, and its dry run counts each once', () => {
  const queue = queueWith({ id: 1 }, { groupMessagesPerTurn: 2 })
  suspendNext(queue, [2, 3, 4])
  queue.complete(4, null)
  expect(queue.changeAll('remove', { states: ['blocked', 'queued', 'done'] })).toBe(4)
  expect(queue.list({ states: [] }, false)).toEqual([])
})

test('a job with the dedupeId of a suspended job does not replace it', () => {
  const queue = queueWith({ id: 1, dedupeId: 'a', dedupeMs: 60_000 })
  suspendNext(queue, [2])
  queue.add([{ id: 3, dedupeId: 'a', replace: true, delayMs: 10 }])
  expect(queue.status(1).state).toBe('blocked')
})
