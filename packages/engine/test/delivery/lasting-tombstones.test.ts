import { DEFLATE_FEATURE } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GroupBench } from '../support/group-bench.js'

describe.each([
  { name: 'is delivered in a compacted topic, without its batch', isCompacted: true, texts: ['old', '', 'new'] },
  { name: 'is delivered from a compressed batch', isCompacted: true, isCompressed: true, texts: ['old', '', 'new'] },
  { name: 'may lack a key', isCompacted: true, isCompactedByTopic: true, texts: ['old', '', '', 'new'] },
  { name: 'is not delivered in another topic', isCompacted: false, texts: ['old', 'new'] },
])('an expired tombstone $name', ({ isCompacted, isCompactedByTopic = false, isCompressed = false, texts }) => {
  function publishAndWait(bench: GroupBench): void {
    bench.putPolicy('a', { isCompacted, isCompactedByTopic, maxCount: 100 })
    bench.publishFrom('a', ['old'], { keys: ['ann'] })
    bench.connect(9, 'publisher', { features: [DEFLATE_FEATURE] })
    bench.publish(9, 'a', ['late', '', 'late'], { keys: ['bob', 'ann', 'eve'], ttlMs: 100, isCompressed })
    bench.publishFrom('a', [''], { ttlMs: 100 })
    bench.publishFrom('a', ['new'], { keys: ['bob'] })
    bench.nowMs += 100
  }

  test('to a subscriber', () => {
    const bench = new GroupBench()
    publishAndWait(bench)
    bench.connect(1, 'c')
    bench.subscribe(1, 1, ['a'], { from: { kind: 'earliest' } })
    expect(bench.takeTexts(1)).toEqual(texts)
  })

  test.each([{}, { orderBy: 'key' }, { tenants: { by: 'key', inWorkMax: 1 } }] as const)(
    'to a group with %j',
    (settings) => {
      const bench = new GroupBench()
      bench.join(1, 'g', { settings: { filters: ['a'], ...settings } })
      bench.sendLeave(1)
      publishAndWait(bench)
      bench.join(2, 'g', { settings: {} })
      const got: string[] = []
      for (let handed = bench.takeHanded(2); handed.length > 0; handed = bench.takeHanded(2)) {
        got.push(...handed.map(({ text }) => text))
        bench.settle(2, handed)
      }
      expect(got.sort()).toEqual(texts.toSorted())
    },
  )
})
