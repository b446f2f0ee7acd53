import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'

const MAIN = fileURLToPath(new URL('../../../../bench/dist/main.js', import.meta.url))

/** The parts of the results that the tests check. */
interface Results {
  readonly systems: readonly { readonly name: string; readonly version: string; readonly missing?: string }[]
  readonly comparisons: readonly {
    readonly workload: string
    readonly run: { readonly machine: { readonly fdatasyncUs: number } }
    readonly figures: readonly {
      readonly workload: string
      readonly system: string
      readonly messages: number
      readonly ratePerSec: number
      readonly latency?: {
        readonly count: number
        readonly p50Us: number
        readonly p99Us?: number
        readonly maxUs: number
      }
      readonly lost: number
      readonly duplicated: number
      readonly serverRssMiB: number
    }[]
    readonly gaps: readonly { readonly system: string; readonly reason: string }[]
  }[]
}

let directory: string
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'gomq-bench-'))
})
afterAll(() => rmSync(directory, { recursive: true, force: true }))

test('every message arrives once through every installed system, and the results say why the other systems are missing', async () => {
  const { systems, comparisons } = await bench(
    ...['--workloads', 'end-to-end', '--messages', '2000', '--peers', 'nats,redis-always,mosquitto,aedes'],
    ...['--message-bytes', '100'],
  )
  const [{ figures, gaps }] = comparisons as [Results['comparisons'][number]]
  expect([...figures, ...gaps].map(({ system }) => system).sort()).toEqual(systems.map(({ name }) => name).sort())
  for (const { system, reason } of gaps) expect(systems.find(({ name }) => name === system)!.missing).toBe(reason)
  expect(figures.map(({ system }) => system)).toEqual(expect.arrayContaining(['floor', 'gomq', 'aedes']))
  for (const figure of figures) expect(figure).toMatchObject({ lost: 0, duplicated: 0 })
  for (const { messages, serverRssMiB } of figures) {
    // The warm-up takes a quarter of the messages at most.
    expect(messages).toBeGreaterThanOrEqual(1500)
    expect(messages).toBeLessThan(2000)
    expect(serverRssMiB).toBeGreaterThan(0)
  }
})

test('the counts of latency at fixed rates and of stored messages are exact, too', async () => {
  const { comparisons } = await bench(
    ...['--workloads', 'catch-up,latency', '--messages', '5000', '--seconds', '0.3', '--peers', 'none'],
    ...['--message-bytes', '100'],
  )
  for (const { run } of comparisons) expect(run.machine.fdatasyncUs).toBeGreaterThan(0)
  const figures = comparisons.flatMap((comparison) => comparison.figures)
  expect(figures.map(({ workload, system }) => `${workload} ${system}`)).toEqual([
    'catch-up floor',
    'catch-up gomq',
    'latency 1000/s floor',
    'latency 10000/s floor',
    'latency 1000/s gomq',
    'latency 10000/s gomq',
  ])
  for (const figure of figures) expect(figure).toMatchObject({ lost: 0, duplicated: 0 })
  // The first fifth is not timed, while the rate settles.
  expect(figures.slice(2).map(({ messages, latency }) => [messages, latency!.count])).toEqual([
    [300, 240],
    [3000, 2400],
    [300, 240],
    [3000, 2400],
  ])
  for (const { latency } of figures.slice(2))
    expect(latency!.p99Us ?? latency!.maxUs).toBeGreaterThanOrEqual(latency!.p50Us)
})

test('an unknown workload is refused with a list of the known ones', async () => {
  await expect(bench('--workloads', 'dance')).rejects.toMatchObject({
    code: 64,
    stderr: expect.stringContaining('end-to-end'),
  })
})

async function bench(...args: readonly string[]): Promise<Results> {
  const json = join(directory, 'results.json')
  await new Promise<void>((resolve, reject) => {
    execFile(process.execPath, [MAIN, '--no-install', '--runs', '1', '--json', json, ...args], (error, _, stderr) =>
      error === null ? resolve() : reject(Object.assign(error, { stderr })),
    )
  })
  return JSON.parse(readFileSync(json, 'utf8'))
}
