import { packValue } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { restoreBuffers, unpackWithBuffers } from '../../../src/node/typed/arriving-value.js'

test.for([0, 100_000])('bytes arrive as a Buffer, beside %i other bytes', (length) => {
  const [bytes] = unpackWithBuffers(packValue([Uint8Array.of(37, 80, 68, 70), 'x'.repeat(length)])) as [Buffer]
  expect(bytes.toString('base64')).toBe('JVBERg==')
})

test('a copy from another thread gets its Buffers back, at any depth and despite a cycle', () => {
  const value = { list: [null, Buffer.of(1)], map: new Map([[1, new Set([Buffer.of(2)])]]), self: {} }
  value.self = value
  const clone = structuredClone(value)
  restoreBuffers(clone)
  expect(clone).toStrictEqual(value)
})
