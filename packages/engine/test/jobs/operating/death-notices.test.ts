import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { UNHEARD_DEATHS_MAX } from '../../../src/limits.js'
import { UnheardDeaths } from '../../../src/state/groups/unheard-deaths.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

/** A queue whose worker 1 runs the only attempt of a job. Workers 2 and 3 have no capacity. */
class Scene extends QueueBench {
  constructor() {
    super()
    this.work(1, { settings: { maxAttempts: 1, ackTimeoutMs: 2_000 } }, QUEUE)
    this.add(queueJob(1))
    this.sendBegin(1, this.takeHanded(1), 'stored')
    for (const id of [2, 3]) this.work(id, { settings: {}, messages: 0 }, QUEUE)
  }

  listen(id: number, isListening = true): void {
    this.packet(id, { type: PacketType.DEATHREQ, subscriptionId: 1, isListening })
  }

  /** The workers that are told within this time. */
  reportedWithin(ms: number): number[] {
    for (let left = ms; left > 0; left -= 100) {
      this.pass(100)
      this.commitAll()
    }
    return [1, 2, 3].filter((id) => this.take(id).some(({ type }) => type === PacketType.DEATHS))
  }
}

test.for<[string, (scene: Scene) => void, number, number[]]>([
  ['confirms it', (scene) => scene.listen(2), 5_000, []],
  ['has no listener any more', (scene) => scene.listen(2, false), 500, [3]],
  ['is lost', (scene) => scene.lose(2), 500, [3]],
  ['is silent', () => {}, 2_500, [3]],
])('one live worker is notified of a death, and then %s', ([, act, ms, others]) => {
  const scene = new Scene()
  for (const id of [1, 2, 3]) scene.listen(id)
  expect(scene.reportedWithin(3_000), 'worker 1 is frozen').toEqual([2])
  act(scene)
  expect(scene.reportedWithin(ms)).toEqual(others)
})

test('a queue remembers only its latest deaths', () => {
  const deaths = new UnheardDeaths()
  const abandoned = Array.from({ length: UNHEARD_DEATHS_MAX + 2 }, (_, offset) => offset)
  deaths.apply({
    kind: 'groupProgress',
    name: QUEUE,
    positions: [],
    opened: [],
    done: [],
    retries: [],
    dead: [],
    abandoned,
  })
  expect([...deaths.of(QUEUE)!]).toEqual(abandoned.slice(2))
})
