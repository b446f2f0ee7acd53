import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { baseOffsetOf, offset, RETENTION_DEFAULTS } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { createCleaner } from '../../src/cleaning/cleaner.js'
import type { CleaningRules } from '../../src/cleaning/rules.js'
import type { Log } from '../../src/log.js'
import { nodeFileSystem } from '../../src/node/node-file-system.js'
import { createWorkerCleaner, type WorkerCleaner } from '../../src/node/worker-cleaner.js'
import { openRealLog } from '../support/real-disk.js'
import { stampedBatch } from '../support/stamped-batch.js'

const SEGMENT_BYTES = 20_000

let directory: string
let log: Log
let cleaner: WorkerCleaner

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gomq-cleaner-'))
  log = await open()
  cleaner = createWorkerCleaner({ segmentBytes: SEGMENT_BYTES, pauseMs: 0 })
})

afterEach(async () => {
  await cleaner.close()
  await log.close()
  await rm(directory, { recursive: true })
})

async function open(): Promise<Log> {
  // With a tail cache, reads would be served from memory and not from the files.
  const opened = await openRealLog(directory, { segmentBytes: SEGMENT_BYTES, tailCacheBytes: 0 })
  opened.setHighWatermark(opened.logEndOffset)
  return opened
}

/** Appends and commits batches of one message each. Every tenth has topic `b`, the others have topic `a`. */
async function append(count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const baseOffset = log.logEndOffset
    log.append(stampedBatch({ baseOffset, topic: baseOffset % 10 === 0 ? 'b' : 'a' }))
  }
  while (log.syncedOffset < log.logEndOffset) await new Promise((resolve) => setTimeout(resolve, 1))
  log.setHighWatermark(log.syncedOffset)
}

function rulesFor(before: number, maxCount: number | null = null): CleaningRules {
  return {
    rules: [{ policy: { ...RETENTION_DEFAULTS, filter: 'a', maxCount }, before: offset(before) }],
    pinned: Float64Array.of(7),
    cleanableTo: log.highWatermark,
    nowMs: 1_000_000,
  }
}

async function bases(): Promise<number[]> {
  const found: number[] = []
  await log.replay(log.logStartOffset, (batch) => found.push(baseOffsetOf(batch)))
  return found
}

test('a cleaner in its own thread removes the same records as one in this thread, while the log is appended to', async () => {
  await append(900)
  const local = createCleaner({ fs: nodeFileSystem(), crc32, segmentBytes: SEGMENT_BYTES })
  for (const maxCount of [300, 100]) {
    const surveyed = await cleaner.survey(log, rulesFor(0, maxCount))
    expect(surveyed).toEqual(await local.survey(log, rulesFor(0, maxCount)))
    expect(surveyed.floors).toHaveLength(1)
    await append(50)
  }
  const before = await bases()
  const cleaning = cleaner.clean(log, rulesFor(850), 1e9)
  await append(20)
  const result = await cleaning
  expect(result.segmentsRewritten).toBeGreaterThan(3)
  const end = log.sealedSegments.findLast(({ generation }) => generation > 0)!.endOffset
  expect(end).toBeGreaterThan(500)
  const after = await bases()
  expect(after.filter((base) => base < end)).toEqual(
    before.filter((base) => base < end && (base % 10 === 0 || base === 7 || base >= 850)),
  )
  expect(after.filter((base) => base >= end)).toHaveLength(1020 - end)
  await log.close()
  log = await open()
  expect(await bases()).toEqual(after)
})

test("the thread reports damage with its position, and a missing file with the system's error code", async () => {
  await append(300)
  const { path, endOffset } = log.sealedSegments[0]!
  const intact = await readFile(path)
  await writeFile(
    path,
    intact.map((byte, at) => (at === 5000 ? byte ^ 1 : byte)),
  )
  const rules = { ...rulesFor(endOffset - 1), pinned: new Float64Array(0) }
  const { damages } = await cleaner.clean(log, rules, 1e9)
  expect(damages).toMatchObject([{ file: path, byte: 4958, offset: 37, message: expect.stringContaining('damaged') }])
  expect(log.sealedSegments[0]).toMatchObject({ path, generation: 0 })
  await cleaner.close()
  cleaner = createWorkerCleaner({ segmentBytes: SEGMENT_BYTES, pauseMs: 0 })
  await rm(path)
  expect((await cleaner.survey(log, rules)).damages).toMatchObject([{ message: expect.stringContaining('ENOENT') }])
  await writeFile(path, intact)
  log.parts.damage.handleMended(log.parts.state.segments[0]!)
  expect((await cleaner.clean(log, rules, 1e9)).segmentsRewritten).toBeGreaterThan(0)
})

test('closing ends a running cleaning with CLOSED, and leaves a log that can be opened and cleaned again', async () => {
  await append(900)
  const slow = createWorkerCleaner({ segmentBytes: SEGMENT_BYTES, pauseMs: 50 })
  const cleaning = slow.clean(log, rulesFor(850), 1e9).then(
    () => 'done',
    (error) => error.code,
  )
  await new Promise((resolve) => setTimeout(resolve, 300))
  await Promise.all([slow.close(), slow.close()])
  expect(await cleaning).toBe('CLOSED')
  await expect(slow.survey(log, rulesFor(0))).rejects.toMatchObject({ code: 'CLOSED' })
  await log.close()
  log = await open()
  const before = await bases()
  expect((await cleaner.clean(log, rulesFor(850), 1e9)).segmentsRewritten).toBeGreaterThan(0)
  const after = await bases()
  expect(after.length).toBeLessThan(before.length)
  expect(after.filter((base) => base % 10 === 0)).toEqual(before.filter((base) => base % 10 === 0))
})

test('a cleaner that was never used can be closed at once', async () => {
  const unused = createWorkerCleaner()
  await unused.close()
  await expect(unused.clean(log, rulesFor(0), 0)).rejects.toMatchObject({ code: 'CLOSED' })
})
