import { GomqClient, type GroupMessage, type ScheduleOptions } from '@gomq/client'
import { expect, test } from 'vitest'
import { GomqSchedule, GomqWorker, type GomqWorkerOptions } from '../../src/workers/decorators.js'
import { GroupMethods } from '../../src/workers/group-methods.js'
import { StartChecks } from '../../src/workers/start-checks.js'
import { logged, startApp } from '../harness/start-app.js'

function warningsOf(...handlers: [filters: string, options?: Partial<GomqWorkerOptions>][]): string {
  const warnings: string[] = []
  const checks = new StartChecks((text) => warnings.push(text))
  for (const [index, [filters, options]] of handlers.entries())
    checks.check(`handler ${index}`, { filters, options: { group: 'g', ...options } })
  return warnings.join()
}

test.each(['orders.*', 'orders/*', '*.created', 'orders.>', '$share/billing/orders'])('%s gets a warning', (filter) => {
  expect(warningsOf([filter])).toContain(`'${filter}'`)
})

test.each(['orders/+', 'orders.created', '{"cmd":"*"}', 'a->b'])('%s gets no warning', (filter) => {
  expect(warningsOf([filter])).toBe('')
})

test('two handlers of one group get a warning if they share a topic, or differ in its settings', () => {
  expect(warningsOf(['a/+'], ['+/b'])).toContain('both are retried')
  expect(warningsOf(['a'], ['a/#'])).toContain('both are retried')
  expect(warningsOf(['a', { maxAttempts: 1 }], ['b', { maxAttempts: 2 }])).toContain('different settings')
  expect(warningsOf(['a', { concurrency: 1 }], ['a/+', { concurrency: 2 }])).toBe('')
  expect(warningsOf(['a'], ['a', { group: 'other' }], ['a', { client: 'other' }])).toBe('')
})

test('each method of a group gets each message of its topics, once', async () => {
  const got = { bill: [] as unknown[], ship: [] as unknown[], count: [] as unknown[] }
  class Orders {
    @GomqWorker('orders/#', { group: 'shop' })
    bill(id: number) {
      got.bill.push(id)
      return `bill ${id}`
    }
    @GomqWorker('orders/#', { group: 'shop' })
    @GomqWorker('orders/#', { group: 'shop' })
    ship(id: number) {
      got.ship.push(id)
      return `parcel ${id}`
    }
    @GomqWorker('orders/#', { group: 'shop', batch: { size: 3 } })
    count(ids: number[]) {
      got.count.push(...ids)
    }
  }
  const group = (await startApp([Orders])).get(GomqClient).group('shop')
  const ids = Array.from({ length: 20 }, (_, id) => id)
  await Promise.all(ids.map(async (id) => (await group.add('orders/eu', id)).result()))
  for (const each of Object.values(got)) expect(each.toSorted((a, b) => Number(a) - Number(b))).toEqual(ids)
  expect(logged.join()).toContain("Orders.bill and Orders.ship share the group 'shop'")
})

test('a method gets no message of a topic that only another method of its group names', async () => {
  const got: string[] = []
  const methods = new GroupMethods()
  const add = (label: string, filters: string, group = 'g') =>
    methods.add({ label, filters, options: { group }, handle: ({ topic }) => got.push(`${label} ${topic}`) })
  const all = add('all', 'orders/#')
  add('eu', 'orders/eu')
  add('other', 'orders/#', 'other')
  for (const topic of ['orders/eu', 'orders/us']) await all({ topic } as GroupMessage)
  expect(got).toEqual(['all orders/eu', 'eu orders/eu', 'all orders/us'])
})

test('two schedules of one name end the start, unless they have the same times', async () => {
  const reports = (when: ScheduleOptions) => {
    class Reports {
      @GomqSchedule('report', { cron: '0 2 * * *' })
      one() {}
      @GomqSchedule('report', when, { group: 'other' })
      other() {}
    }
    return [Reports]
  }
  await expect(startApp(reports({ everyMs: 60_000 }))).rejects.toThrow("Reports.other give the schedule 'report'")
  await startApp(reports({ cron: '0 2 * * *' }))
  expect(logged).toEqual([])
})

test('a decorator that hides a handler gets a warning, and a method that overrides one does not', async () => {
  const wraps: MethodDecorator = (_target, _name, descriptor: PropertyDescriptor) => {
    const { value } = descriptor
    descriptor.value = (...args: unknown[]) => value(...args)
  }
  class Base {
    @wraps
    @GomqWorker('a', { group: 'a' })
    hidden() {}
    @GomqWorker('b', { group: 'b' })
    overridden() {}
  }
  class Orders extends Base {
    override overridden() {}
  }
  await startApp([Orders])
  expect(logged).toEqual([expect.stringContaining('Base.hidden is never called')])
})
