import { expect, onTestFinished, test, vi } from 'vitest'
import { groupRequest } from '../../../src/node/groups/group-options.js'
import { Worker } from '../../../src/node/workers/worker.js'

test.each<object>([
  { rate: { count: 1, perMS: 60_000 } },
  { rate: { count: 1 } },
  { rate: { Count: 1, PerMs: 60_000 } },
  { rate: { max: 1, duration: 60_000 } },
  { tenants: { inWorkMax: 1 } },
  { mqttErrors: 'Retry' },
])('%j is meant as the option, and is refused', (options) => {
  expect(() => groupRequest('a', { group: 'g', ...options })).toThrow(Object.keys(options)[0])
})

test('a batch without a size is refused', () => {
  const options = { group: 'g', batch: { waitMs: 50 } as never }
  expect(() => new Worker(vi.fn(), options, () => {})).toThrow('batch.size')
})

test.each<object>([{ rate: 5 }, { rate: { euros: 5 } }, { tenants: ['acme'] }, { mqttErrors: 'log' }])(
  '%j is a field of the program, and is left out',
  (options) => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    expect(groupRequest('a', { group: 'g', ...options })).toEqual(groupRequest('a', { group: 'g' }))
  },
)
