import { GomqError } from '@gomq/client'
import { expect, test } from 'vitest'
import { explainConnectFailure } from '../../src/connecting/connection.js'

function unavailable(systemCode: string): GomqError {
  const cause = Object.assign(new Error(`connect ${systemCode}`), { code: systemCode })
  return new GomqError('UNAVAILABLE', `no connection to gomq://a:1: connect ${systemCode}`, { cause })
}

test.each([
  [
    unavailable('ECONNREFUSED'),
    /^no broker listens at a:1; start one there \(npx gomq\) or name another with --connect/,
  ],
  [unavailable('ENOTFOUND'), /^the host of a:1 cannot be found; give the broker's address with --connect/],
  [unavailable('EHOSTUNREACH'), /^no broker answers at a:1 \(.*EHOSTUNREACH\); is it running/],
  [
    new GomqError('FRAME_TOO_LARGE', 'no broker answers at a:1: it speaks HTTP'),
    /: it speaks HTTP; --connect names the broker's TCP address$/,
  ],
  [new GomqError('PROTOCOL_ERROR', 'this address uses TLS; use gomqs://'), /^this address uses TLS; use gomqs:/],
  [new GomqError('UNAVAILABLE', 'a:1 did not answer within 5 ms', { subcode: 'NO_ANSWER' }), /is it running/],
  [
    new GomqError('UNAVAILABLE', 'no connection to gomqs://a:1: the broker shows a certificate of "b"'),
    /^no connection to gomqs:\/\/a:1: the broker shows a certificate of "b"$/,
  ],
  [new GomqError('AUTH_FAILED', 'the credentials are not accepted'), /^the credentials are not accepted$/],
])('the error for %s tells what to do', (failure, text) => {
  const error = explainConnectFailure(failure, ['gomq://a:1'])
  expect(error.message).toMatch(text)
  expect(error.code).toBe(failure.code)
})

test('the error names every address that was tried', () => {
  expect(explainConnectFailure(unavailable('ECONNREFUSED'), ['gomq://a:1', 'gomqs://b:2']).message).toContain(
    'a:1, gomqs://b:2',
  )
})
