import { expect, test } from 'vitest'
import { GroupBench, texts } from '../../support/group-bench.js'

const settings = { filters: ['jobs/#'], orderBy: 'keyOrTopic' } as const

test.for([false, { by: 'key' }, { by: { topicLevel: 2 } }] as const)(
  'messages without a key run in the order of their topic, with the tenants %j',
  (tenants) => {
    const bench = new GroupBench()
    bench.publishFrom('jobs/a', ['a1', 'a2'])
    bench.publishFrom('jobs/b', ['b1', 'b2'])
    bench.publishFrom('jobs/a', ['k1', 'k2'], { keys: ['k', 'k'] })
    bench.join(1, 'g', { settings: { ...settings, tenants } })
    const first = bench.takeHanded(1)
    expect(texts(first).sort()).toEqual(['a1', 'b1', 'k1'])
    bench.settle(1, first)
    expect(texts(bench.takeHanded(1)).sort()).toEqual(['a2', 'b2', 'k2'])
  },
)

test.for(['none', 'key'] as const)(
  'a retry blocks its topic after a change from %s, and after a restart',
  (orderBy) => {
    const bench = new GroupBench()
    bench.join(1, 'g', { settings: { ...settings, orderBy } })
    bench.publishFrom('jobs/a', ['a1'])
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 600_000 })
    bench.command(({ groups }, nowMs) => groups.put('g', settings, undefined, nowMs))
    bench.publishFrom('jobs/a', ['a2'])
    expect(bench.takeHanded(1)).toEqual([])
    bench.crash()
    bench.publishFrom('jobs/b', ['b1'])
    bench.join(2, 'g')
    expect(texts(bench.takeHanded(2))).toEqual(['b1'])
  },
)
