import { FRAME_GROWTH_BYTES_MIN, writeU32 } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { FrameReader } from '../../../src/node/connecting/frame-reader.js'

const MIB = 2 ** 20

function streamOf(...frames: Uint8Array[]): Buffer {
  return Buffer.concat(
    frames.flatMap((frame) => {
      const length = new Uint8Array(4)
      writeU32(length, 0, frame.length)
      return [length, frame]
    }),
  )
}

function framesOf(reader: FrameReader, chunk: Uint8Array): Uint8Array[] {
  const frames: Uint8Array[] = []
  reader.push(chunk)
  for (let frame = reader.next(); frame !== undefined; frame = reader.next()) frames.push(frame)
  return frames
}

/** Reads as a socket with `onread` does. */
function readInto(space: Uint8Array, bytes: Uint8Array): Uint8Array {
  const read = bytes.subarray(0, space.length)
  space.set(read)
  return space.subarray(0, read.length)
}

test.for(['in place', 'as chunks'])('frames that are read %s each get a buffer of their size', (how) => {
  const random = new SeededRandom(1)
  const sizes = [0, 1, 3, 100, 5000, 65_532, 65_536, 65_537, 200_000]
  const pick = () => sizes[random.below(sizes.length)]!
  // Two connections take turns, because they share a buffer.
  const connections = [1, 2].map((id) => {
    const sent = Array.from({ length: 60 }, (_, i) => Buffer.alloc(pick(), `${id}/${i};`))
    const reader = new FrameReader(MIB)
    return { sent, reader, space: reader.space(), rest: streamOf(...sent), got: [] as Uint8Array[] }
  })
  while (connections.some(({ rest }) => rest.length > 0))
    for (const each of connections) {
      const arrived = each.rest.subarray(0, 1 + pick())
      const chunk = how === 'in place' ? readInto(each.space, arrived) : arrived
      each.got.push(...framesOf(each.reader, chunk))
      each.rest = each.rest.subarray(chunk.length)
      each.space = each.reader.space()
    }
  for (const { sent, got } of connections) {
    expect(got.map(({ buffer }) => buffer.byteLength)).toEqual(sent.map(({ length }) => length))
    expect(got.filter((frame, i) => !sent[i]!.equals(frame))).toEqual([])
  }
})

test('the socket reads a large frame directly into its buffer', () => {
  const reader = new FrameReader(MIB)
  const stream = streamOf(new Uint8Array(MIB))
  framesOf(reader, stream.subarray(0, 100))
  const space = reader.space()
  const [frame] = framesOf(reader, readInto(space, stream.subarray(100)))
  expect(frame?.buffer === space.buffer).toBe(true)
})

test('a frame above the limit is refused as soon as its length is known', () => {
  const head = streamOf(new Uint8Array(11)).subarray(0, 4)
  expect(framesOf(new FrameReader(11), head)).toEqual([])
  expect(() => framesOf(new FrameReader(10), head)).toThrow(expect.objectContaining({ code: 'FRAME_TOO_LARGE' }))
})

test('only real growth of an incomplete frame is a sign of life, also in the next frame', () => {
  const reader = new FrameReader(MIB)
  const stream = streamOf(new Uint8Array(5000))
  const growsBy = (from: number, to?: number) => {
    framesOf(reader, stream.subarray(from, to))
    return reader.takeGrowth()
  }
  const enough = 4 + FRAME_GROWTH_BYTES_MIN
  for (const _ of [1, 2]) {
    const signs = [
      growsBy(0, enough - 1),
      growsBy(enough - 1, enough),
      growsBy(enough, enough + 1),
      growsBy(enough + 1),
    ]
    expect(signs).toEqual([false, true, false, false])
  }
})
