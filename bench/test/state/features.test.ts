import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { features, figuresOf } from '../../dist/state/features/features.js'
import { change, read, type Scenario } from '../../dist/state/features/scenario.js'
import { fill, leaves } from '../../dist/state/features/steps.js'
import { parseOptions } from '../../src/options.js'

// The built files are tested, because the broker loads the probe from beside them.

async function tableOf(args: string[], ...scenarios: Scenario[]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'gomq-features-'))
  const context = { ...parseOptions(args), workDirectory: folder.path, isMade: false, onProgress: () => undefined }
  return await features(context, scenarios)
}

const timing = (ms: number, pauseMs = 1) => ({ ms, cpuMs: ms, pauseMs, pauseCpuMs: pauseMs })

test('a ratio above 15 is marked, and so is a pause above 50 ms at the larger size', () => {
  expect(figuresOf(timing(10, 99), timing(150, 50))).toMatchObject({ ratio: 15, 'too high': '' })
  expect(figuresOf(timing(10), timing(151))['too high']).toBe('ratio')
  expect(figuresOf(timing(10), timing(100, 51))['too high']).toBe('pause')
})

test('a selected row runs after those before it: to warm up, at its size, and at ten times that', async () => {
  const counted: number[] = []
  const never = change('Node.js', 'later', () => Promise.reject(new Error('it is not selected')))
  const count = read('HTTP', 'count', async ({ admin, name }) => {
    counted.push((await admin.jobs.counts({ queue: name })).queued)
    return counted.at(-1)
  })
  const rows = await tableOf(
    ['--rows', 'count (HTTP)', '--entries', '10000'],
    { name: 'other', size: 100, features: [never] },
    { name: 'backlog', size: 2_000, features: [change('Node.js', 'add', fill, leaves('queued')), count, never] },
  )
  expect(rows).toMatchObject([{ scenario: 'backlog', work: 'count', through: 'HTTP', size: 20 }])
  expect(counted).toEqual([20, 20, 20, 20, 20, 20, 200, 200, 200])
})

test('a scenario has no figures if a row has not done its work, is too slow or lacks a program', async () => {
  const rows = await tableOf(
    ['--time-limit', '1'],
    { name: 'returns', size: 100, features: [change('Node.js', 'add', async () => 9)] },
    { name: 'leaves', size: 100, features: [change('Node.js', 'add', async () => 10, { count: async () => 0 })] },
    { name: 'hangs', size: 100, features: [change('Node.js', 'add', () => new Promise(() => undefined))] },
    { name: 'lacks', size: 100, features: [change('Python', 'add', fill)], missing: () => 'no Python' },
  )
  expect(rows).toEqual([
    { scenario: 'returns', failed: 'add, size 10: 9 items were handled in place of 10' },
    { scenario: 'leaves', failed: 'add, size 10: 0 items were handled in place of 10' },
    { scenario: 'hangs', failed: 'add, size 10: not done after 1 s' },
    { scenario: 'lacks', missing: 'no Python' },
  ])
})
