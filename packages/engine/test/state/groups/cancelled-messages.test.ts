import { expect, test } from 'vitest'
import { GroupBench, texts } from '../../support/group-bench.js'

test.each([false, { by: 'key' }] as const)(
  'a message stays cancelled if its topic leaves the group and returns; tenants: %j',
  (tenants) => {
    const bench = new GroupBench()
    const put = (filters: string[]) =>
      bench.command(({ groups }, nowMs) => groups.put('g', { filters, tenants }, undefined, nowMs))
    put(['jobs/a', 'jobs/b'])
    bench.publishFrom('jobs/a', ['cancelled', 'wanted'])
    bench.publishFrom('jobs/b', ['other'])
    bench.command(({ groups }) => groups.cancelUnstarted('g', [bench.stored('jobs/a')[0]!.offset], () => {}))
    put(['jobs/b'])
    bench.join(1, 'g', { settings: {} })
    bench.settle(1, bench.takeHanded(1))
    put(['jobs/a', 'jobs/b'])
    expect(texts(bench.takeHanded(1))).toEqual(['wanted'])
  },
)
