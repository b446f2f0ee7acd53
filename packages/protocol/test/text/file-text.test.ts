import { decodeFileText, decodeMessageText, decodePasswordFile } from '@gomq/protocol'
import { expect, test } from 'vitest'

const TEXT = 'data-dir = "/srv/Zürich 😀"\nlog-level = "info"\n'

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16 with a mark, as Notepad and PowerShell save it', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16 of the other order', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16()],
])('%s is read', (_, bytes) => {
  expect(decodeFileText(bytes)).toBe(TEXT)
  expect(decodeMessageText(bytes)).toBe(TEXT)
})

test('long and empty files in UTF-16 can be read', () => {
  const text = 'ü\n'.repeat(100_000)
  expect(decodeFileText(Buffer.from(`\ufeff${text}`, 'utf16le')) === text).toBe(true)
  expect(decodeFileText(new Uint8Array())).toBe('')
})

test.each([
  ['Latin-1', Buffer.from('a = 1\ndata-dir = "/srv/Zürich"\n', 'latin1'), 'is not UTF-8 in line 2'],
  ['UTF-16 without a mark', Buffer.from(TEXT, 'utf16le'), 'UTF-16 without a byte order mark'],
  ['ASCII in UTF-16 without a mark', Buffer.from('{}', 'utf16le'), 'UTF-16 without a byte order mark'],
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 'holds NUL bytes'],
  ['half a unit', Buffer.from([0xff, 0xfe, 0x61]), 'is not UTF-8 in line 1'],
  ['half a pair', Buffer.from([0xff, 0xfe, 0x3d, 0xd8]), 'is not UTF-8 in line 1'],
])('%s is refused with the reason', (_, bytes, reason) => {
  expect(() => decodeFileText(bytes)).toThrow(reason)
  expect(() => decodeFileText(bytes)).toThrow('save it as UTF-8')
  expect(() => decodeMessageText(bytes)).toThrow(reason)
})

test('U+FFFD shows that an editor has damaged a file, but a message may hold it', () => {
  const bytes = Buffer.from('"a"\r\n"Z\ufffdrich"')
  expect(() => decodeFileText(bytes)).toThrow('in line 2')
  expect(decodeMessageText(bytes)).toBe(bytes.toString())
})

test.each(['pass word', 'pass word\r\n', '\ufeffpass word\r', '\n pass word \n\n  \n'])(
  '%j holds a password',
  (text) => {
    expect(decodePasswordFile(Buffer.from(text))).toBe('pass word')
    expect(decodePasswordFile(Buffer.from(`\ufeff${text}`, 'utf16le'))).toBe('pass word')
  },
)

test.each([
  ['', 'holds no password'],
  [' \n', 'holds no password'],
  ['user: ann\npassword: x\n', 'has 2 lines; a password is a single one'],
])('%j holds none', (text, reason) => {
  expect(() => decodePasswordFile(Buffer.from(text))).toThrow(reason)
})
