import { expect, onTestFinished, test, vi } from 'vitest'
import { parseAddress } from '../../../src/node/connecting/address.js'
import { addressesOf } from '../../../src/node/connecting/given-addresses.js'

test.each<[string | string[], string[]]>([
  ['a:1,b:2', ['a:1', 'b:2']],
  ['gomq://a:1, gomq://[::1]:2\r', ['a:1', '::1:2']],
  [
    ['a,b', 'c'],
    ['a:9000', 'b:9000', 'c:9000'],
  ],
  ['gomqs://a:1,b:2,gomq://c:3', ['tls a:1', 'tls b:2', 'c:3']],
  ['gomq://ann:x,y@a:1', ['x,y a:1']],
  ['gomq://ann:x,y@a:1,b:2', ['x,y a:1', 'x,y b:2']],
  ['gomq://ann:x,y@a:1/,gomq://ann:x,y@b:2/', ['x,y a:1', 'x,y b:2']],
  ['ann:pw@a:1,ann:pw@b:2', ['pw a:1', 'pw b:2']],
  ['a:1,b, gomq://ann:pw@c:3', ['a:1', 'b:9000', 'pw c:3']],
  ['gomqs://ann:x,y@a,ann:x,y@[::1]:2,c:3', ['tls x,y a:9000', 'tls x,y ::1:2', 'tls x,y c:3']],
  ['ann:pw@a:1,bob:other@b:2', ['pw a:1', 'other b:2']],
  ['ann:12,b:c@a:1', ['12,b:c a:1']],
  ['ann:12,y@a:1', ['12,y a:1']],
  ['ann:x,y:z@a:1', ['x,y:z a:1']],
  ['ann:p@ss,w:d@a:1', ['p@ss,w:d a:1']],
])('%j names %j', (urls, expected) => {
  const shown = addressesOf('connect', urls, {}, parseAddress).map(({ isTls, credentials, host, port }) =>
    [isTls && 'tls', credentials?.password, `${host}:${port}`].filter(Boolean).join(' '),
  )
  expect(shown).toEqual(expected)
})

test('an empty place between commas is refused, without the password', () => {
  expect(() => addressesOf('connect', 'gomq://ann:secret@a,,b', {}, parseAddress)).toThrow(/^'gomq:\/\/' is not/)
})

test('a variable that a byte order mark hides gets a warning', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  vi.stubEnv('\ufeffGOMQ_BROKERS', 'a')
  onTestFinished(() => {
    vi.unstubAllEnvs()
    warn.mockRestore()
  })
  addressesOf('connect', 'localhost', {}, parseAddress)
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('GOMQ_BROKERS is not set'), 'GomqWarning')
})
