import { spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DiagnosticOutput } from '../../../src/node/logging/diagnostic-output.js'
import { temporaryDirectory } from '../../harness/broker-process.js'

const LINE = `${'x'.repeat(999)}\n`

/** A pipe that is read only when the test calls `read`. */
async function pipe(): Promise<{ readonly writer: number; read(): string }> {
  const path = join(await temporaryDirectory(), 'pipe')
  expect(spawnSync('mkfifo', [path]).status).toBe(0)
  const reader = fs.openSync(path, fs.constants.O_RDONLY | fs.constants.O_NONBLOCK)
  const writer = fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_NONBLOCK)
  onTestFinished(() => {
    fs.closeSync(reader)
    fs.closeSync(writer)
  })
  const chunk = Buffer.alloc(2 ** 20)
  const read = (): string => {
    try {
      return chunk.toString('utf8', 0, fs.readSync(reader, chunk))
    } catch {
      return ''
    }
  }
  return { writer, read }
}

test('lines are written before the call returns', async () => {
  const { writer, read } = await pipe()
  const output = new DiagnosticOutput(writer)
  output.write('first\n')
  expect(read()).toBe('first\n')
  expect(output.droppedLines).toBe(0)
})

test('while the reader does not read, lines wait and are then dropped and counted, and later it gets whole lines and the count', async ({
  skip,
}) => {
  skip(process.platform !== 'linux', 'needs mkfifo and /dev/full')
  const { writer, read } = await pipe()
  const reported: number[] = []
  const output = new DiagnosticOutput(writer, (dropped) => reported.push(dropped))
  const count = 2000
  for (let i = 0; i < count; i++) output.write(`${i} ${LINE}`)
  expect(output.droppedLines).toBeGreaterThan(0)
  expect(reported).toEqual([])
  let text = ''
  await expect.poll(() => (text += read()) && reported).toEqual([output.droppedLines])
  text += read()
  const lines = text.trimEnd().split('\n')
  expect(lines.map((line) => Number(line.split(' ')[0]))).toEqual(lines.map((_, i) => i))
  expect(lines.length).toBe(count - output.droppedLines)
  expect(new Set(lines.map((line) => line.split(' ')[1]))).toEqual(new Set([LINE.trimEnd()]))
  output.write('after\n')
  expect(read()).toBe('after\n')
})

test('writing to a full disk or to a pipe without a reader throws no error, and a process that ends waits half a second for its last lines', async ({
  skip,
}) => {
  skip(process.platform !== 'linux', 'needs mkfifo and /dev/full')
  // The test never closes its two descriptors. `DiagnosticOutput` retries its lines as long as the process runs. After
  // a close, the lines would go to the next file that gets the same descriptor number.
  const full = fs.openSync('/dev/full', 'w')
  const output = new DiagnosticOutput(full)
  for (let i = 0; i < 1000; i++) output.write(LINE)
  expect(output.droppedLines).toBeGreaterThan(700)
  let nowMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  vi.spyOn(Atomics, 'wait').mockImplementation((_array, _index, _value, pauseMs) => {
    nowMs += pauseMs!
    return 'timed-out'
  })
  output.flushSync()
  vi.restoreAllMocks()
  expect(nowMs).toBe(500)

  const path = join(await temporaryDirectory(), 'pipe')
  spawnSync('mkfifo', [path])
  const reader = fs.openSync(path, fs.constants.O_RDONLY | fs.constants.O_NONBLOCK)
  const writer = fs.openSync(path, fs.constants.O_WRONLY)
  fs.closeSync(reader)
  new DiagnosticOutput(writer).write(LINE)
})
