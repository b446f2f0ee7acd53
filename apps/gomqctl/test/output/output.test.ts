import { PassThrough, Writable } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { Output, onWriteFailure, print } from '../../src/output/output.js'

/** A stream that records each write. The test decides when it accepts the next one. */
class SlowStream extends Writable {
  readonly writes: string[] = []
  #done: ((error?: Error | null) => void) | undefined

  override _write(chunk: Uint8Array, _encoding: string, done: (error?: Error | null) => void): void {
    this.writes.push(Buffer.from(chunk).toString())
    this.#done = done
  }

  finishWrite(error?: Error): void {
    this.#done?.(error)
  }
}

test.each([
  ['a terminal', true, '\\u001b[2J\\r\t\\u009b\\u202e😀\n'],
  ['a pipe, whose JSON must not change,', false, '\\u001b[2J\\r\t\u009b\u202e😀\n'],
])('%s gets cleaned text and verbatim bytes', async (_, isTTY, expected) => {
  const text = '\x1b[2J\r\t\u009b\u202e😀\n'
  const stream = Object.assign(new SlowStream(), { isTTY })
  const output = new Output(stream)
  void output.write(text)
  void output.write({ verbatim: Buffer.from(text) })
  await turn()
  expect(stream.writes).toEqual([expected + text])
})

describe('Output', () => {
  test('pieces written in one turn of the event loop go out as one write, in order', async () => {
    const stream = new SlowStream()
    const output = new Output(stream)
    for (const text of ['a', 'b', 'c']) void output.write(text)
    expect(stream.writes).toEqual([])
    await turn()
    expect(stream.writes).toEqual(['abc'])
  })

  test('a piece counts as written only when the stream has taken it', async () => {
    const stream = new SlowStream()
    const output = new Output(stream)
    const written: string[] = []
    void output.write('a', () => written.push('a'))
    void output.write('b', () => written.push('b'))
    await turn()
    expect(written).toEqual([])
    stream.finishWrite()
    await output.flush()
    expect(written).toEqual(['a', 'b'])
  })

  test('flush resolves when all pieces are written', async () => {
    const stream = new PassThrough()
    const output = new Output(stream)
    let written = 0
    for (let i = 0; i < 10; i++) void output.write('x', () => written++)
    await output.flush()
    expect(written).toBe(10)
    await output.flush()
    expect(String(stream.read())).toBe('x'.repeat(10))
  })

  test('a writer that is faster than the reader waits', async () => {
    const stream = new SlowStream()
    const output = new Output(stream)
    const drained = output.write('.'.repeat(64 * 1024))
    expect(drained).toBeInstanceOf(Promise)
    let hasCapacity = false
    void (drained as Promise<void>).then(() => (hasCapacity = true))
    await turn()
    expect(hasCapacity).toBe(false)
    stream.finishWrite()
    await drained
    expect(hasCapacity).toBe(true)
  })

  test('waiting for a slow reader leaves no listeners behind', async () => {
    const stream = new PassThrough()
    const output = new Output(stream)
    const before = stream.listenerCount('drain') + stream.listenerCount('close') + stream.listenerCount('error')
    for (let i = 0; i < 50; i++) {
      const drained = output.write('.'.repeat(64 * 1024))
      stream.read()
      await drained
    }
    expect(stream.listenerCount('drain') + stream.listenerCount('close') + stream.listenerCount('error')).toBe(before)
  })

  test('a reader that has gone is reported once, and later pieces are dropped and never count as written', async () => {
    const stream = new SlowStream()
    let broken = 0
    const output = new Output(stream, () => broken++)
    let written = 0
    void output.write('a', () => written++)
    const flushed = output.flush()
    stream.finishWrite(Object.assign(new Error('write EPIPE'), { code: 'EPIPE' }))
    await flushed
    await turn()
    await output.write('b', () => written++)
    await output.flush()
    expect({ broken, written, writes: stream.writes }).toEqual({ broken: 1, written: 0, writes: ['a'] })
  })
})

describe('onWriteFailure', () => {
  test.each([
    ['EPIPE', 0],
    ['ENOSPC', 1],
    ['EIO', 1],
  ])('%s is reported %i times', (code, times) => {
    const stream = new PassThrough()
    const failures: Error[] = []
    onWriteFailure(stream, (error) => failures.push(error))
    for (let i = 0; i < 3; i++) stream.emit('error', Object.assign(new Error(code), { code }))
    expect(failures).toHaveLength(times)
  })
})

test('printing again adds no listener to standard output', async () => {
  await print('')
  const count = process.stdout.listenerCount('error')
  await print('')
  expect(process.stdout.listenerCount('error')).toBe(count)
})
