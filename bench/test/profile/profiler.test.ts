import { expect, test } from 'vitest'
import { LoopProfiler, summarizeSamples } from '../../src/profile/profiler.js'

const node = (id: number, functionName: string, url = '') => ({ id, callFrame: { functionName, url } })

test('a profile adds up the time of a function over all its callers, as a share of the busy time', () => {
  const nodes = [
    node(1, '(idle)'),
    node(2, 'append', 'file:///x/log.js'),
    node(3, 'append', 'file:///x/log.js'),
    node(4, 'append', 'file:///x/batch.js'),
    node(5, '', 'node:fs'),
    node(6, '(garbage collector)'),
  ]
  const samples = [1, 2, 3, 4, 5, 6]
  expect(summarizeSamples('broker', { nodes, samples, timeDeltas: [60, 10, 10, 5, 5, 10] })).toEqual({
    process: 'broker',
    busyShare: 0.4,
    functions: [
      { name: 'append (log.js)', share: 0.5 },
      { name: '(garbage collector)', share: 0.25 },
      { name: 'append (batch.js)', share: 0.125 },
      { name: '(anonymous) (node:fs)', share: 0.125 },
    ],
  })
  expect(summarizeSamples('broker', { nodes }).busyShare).toBe(0)
})

test('a profiler finds the functions that keep its own process busy', async () => {
  const profiler = new LoopProfiler('test')
  await profiler.start()
  spin(2_000_000)
  const { busyShare, functions } = await profiler.stop()
  expect(busyShare).toBeGreaterThan(0)
  expect(functions.some(({ name }) => /^(spin|now) /.test(name) || name === 'now')).toBe(true)
})

/** Computes for the same number of steps on every machine, so that the profiler finds it at work. */
function spin(steps: number): void {
  for (let i = 0; i < steps; i++) performance.now()
}
