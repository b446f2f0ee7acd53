import { expect, test } from 'vitest'
import { textOfLine, utf8Of } from '../../src/messages/text-stream.js'

const TEXT = 'Grüße\r\n😀 {"a":1}\n'
const LITTLE = Buffer.from(`\ufeff${TEXT}`, 'utf16le')
const BIG = Buffer.from(LITTLE).swap16()

async function read(chunks: readonly Uint8Array[]): Promise<Buffer> {
  const parts: Uint8Array[] = []
  for await (const part of utf8Of(
    (async function* () {
      yield* chunks
    })(),
  ))
    parts.push(part)
  return Buffer.concat(parts)
}

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16 of Windows', LITTLE],
  ['UTF-16, high bytes first', BIG],
])('%s gives the same text, in one piece and byte by byte', async (_name, bytes) => {
  expect((await read([bytes])).toString()).toBe(TEXT)
  expect((await read([...bytes].map((byte) => Buffer.of(byte)))).toString()).toBe(TEXT)
})

test.each([
  ['nothing', []],
  ['Latin-1', [0x47, 0xfc, 0x0a]],
  ['a byte that a mark begins with', [0xff]],
  ['U+FFFD, which an exported message may hold', [...Buffer.from('\ufffd\n')]],
])('%s stays as it is', async (_name, bytes) => {
  expect([...(await read([Buffer.from(bytes)]))]).toEqual(bytes)
})

test('only the first chunk can have a byte order mark', async () => {
  expect(String(await read([Buffer.from('abc\n'), Buffer.from('\ufeffd')]))).toBe('abc\n\ufeffd')
})

test('a byte order mark alone gives an empty text', async () => {
  expect(await read([Buffer.of(0xef, 0xbb, 0xbf)])).toHaveLength(0)
  expect(await read([Buffer.of(0xff, 0xfe)])).toHaveLength(0)
})

test('a typed line is passed on at once', async () => {
  const typing = async function* () {
    yield Buffer.from('a\n')
    await new Promise(() => {})
  }
  const first = await utf8Of(typing()).next()
  expect(Buffer.from(first.value as Uint8Array).toString()).toBe('a\n')
})

test.each([
  ['UTF-16 without a mark', LITTLE.subarray(2, 10), /without a byte order mark does; save it as UTF-8/],
  ['such text that begins with an umlaut', Buffer.from('Übung\n', 'utf16le'), /without a byte order mark/],
  ['such text in Chinese', Buffer.from('上海\r\n', 'utf16le').swap16(), /without a byte order mark/],
  ['UTF-32', Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0), /holds NUL bytes/],
  ['UTF-16 that ends within a character', LITTLE.subarray(0, 5), /contains half a character; save it as UTF-8/],
])('%s is refused, and the error tells what to do', async (_name, bytes, message) => {
  await expect(read([bytes])).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringMatching(message),
  })
})

test('a line that must be text is refused in Latin-1, with the cause', () => {
  expect(textOfLine(Buffer.from('Zürich'))).toBe('Zürich')
  expect(() => textOfLine(Buffer.from('Zürich', 'latin1'))).toThrow(/is not UTF-8; .* Latin-1/)
})
