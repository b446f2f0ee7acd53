import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { HandlerThread } from '../../../src/node/threads/handler-thread.js'
import { HandlerThreads } from '../../../src/node/threads/handler-threads.js'

test('threads that get no message between two looks end, except the last', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'gomq-threads-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'handler.mjs'), 'export default () => {}')
  const threads = new HandlerThreads(join(directory, 'handler.mjs'))
  onTestFinished(() => threads.close())
  using end = vi.spyOn(HandlerThread.prototype, 'end')
  const ended: number[] = []
  for (const length of [3, 2, 0, 0]) {
    for (const free of await Promise.all(Array.from({ length }, () => threads.reserve()))) free()
    threads.endUnused()
    ended.push(end.mock.calls.length)
  }
  expect(ended).toEqual([0, 1, 2, 2])
})
