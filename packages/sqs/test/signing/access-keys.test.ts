import { expect, test } from 'vitest'
import { AccessKeys } from '../../src/signing/access-keys.js'
import type { SqsRequest } from '../../src/wire/protocol.js'

const USERS = { count: 1, admitsAnonymous: false }
const keys = new AccessKeys('shared')
const id = keys.idOf('token')

function requestWith(accessKeyId: string, signed = 'host;x-amz-target'): SqsRequest {
  const authorization = `AWS4-HMAC-SHA256 Credential=${accessKeyId}/19700101/any/sqs/aws4_request, SignedHeaders=${signed}, Signature=${'0'.repeat(64)}`
  const headers = { authorization, 'x-amz-target': 'AmazonSQS.PurgeQueue' }
  return { method: 'POST', scheme: 'http', host: 'localhost', url: '/', headers }
}

test('only a broker with the same secret finds the token in an unchanged id', () => {
  expect(new AccessKeys('shared').claimOf(requestWith(id), USERS)?.token).toBe('token')
  for (const secret of ['other', undefined])
    expect(() => new AccessKeys(secret).claimOf(requestWith(id), USERS)).toThrow('--sqs-secret')
  for (const damaged of ['', id.slice(0, -2)])
    expect(() => keys.claimOf(requestWith(damaged), USERS)).toThrow('--sqs-secret')
})

test('where anonymous clients are admitted, an unknown id has no user', () => {
  expect(keys.claimOf(requestWith('test'), { ...USERS, admitsAnonymous: true })).toBeUndefined()
})

test.each([
  ['host', 'must cover'],
  ['x-amz-target', 'must cover'],
  ['host;x-amz-target', 'X-Amz-Date'],
])('a signature of only %s is refused', (signed, words) => {
  expect(() => keys.claimOf(requestWith(id, signed), USERS)!.prove('', 0)).toThrow(words)
})
