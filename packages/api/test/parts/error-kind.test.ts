import { expect, test } from 'vitest'
import { errorKindOf } from '../../src/parts/error-kind.js'

test.each([
  ['order 7 not found', 'order 404 not found'],
  ['no such order: 404', 'no such order: 12345'],
  ['SMTP 550: user 7', 'SMTP 550: user 8'],
  ['no job 3f2b8c1e-9d4a-4b7e-8c21-0a1b2c3d4e5f', 'no job abcdefab-0000-4fff-aaaa-bbbbbbbbbbbb'],
  ['no customer cus_NffrFeUfNV2Hib', 'no customer cus_NffrFeUfNVxHib'],
  ['commit deadbeef is unknown', 'commit 0a1b2c3d is unknown'],
  ['mailbox of ann@example.com is full', 'mailbox of bo.b+7@mail.example.org is full'],
  ['read tcp 10.0.0.1:50001->10.0.0.2:5432: reset', 'read tcp 10.0.0.1:61002->10.0.0.2:5432: reset'],
  ['no file invoice-7.pdf', 'no file invoice-81.pdf'],
  ['user42 has no key user:42', 'user7 has no key user:7'],
  ['GET https://s3.example.com/7 failed', 'GET https://s3.example.com/8 failed'],
  ['expired at 2026-01-02T03:04:05.678Z', 'expired at Sat, 26 Dec 2026 10:00:00'],
  ['timed out after 1.5s', 'timed out after 2 minutes 500 ms'],
  ['got 500 bytes', 'got 1,404 bytes'],
  ['unknown zip code 10115', 'unknown zip code 80331'],
  ['GET /orders/404 failed with 503', 'GET /orders/17 failed with 503'],
])('"%s" and "%s" are one kind of error', (one, other) => {
  expect(errorKindOf(one)).toBe(errorKindOf(other))
})

test.each([
  ['Request failed with status code 400', 'Request failed with status code 503'],
  ['HTTP 400', 'HTTP 503'],
  ['HTTP/1.1 400', 'HTTP/1.1 503'],
  ['{"statusCode":400}', '{"statusCode":503}'],
  ['Error: 452 try again', 'Error: 550 try again'],
  ['the API responded with 429', 'the API responded with 500'],
  ['POST https://pay.example/charges: 400', 'POST https://pay.example/charges: 503'],
  ['upload to S3 failed', 'upload to R2 failed'],
  ['us-east-1 is down', 'us-east-2 is down'],
  ['10.0.0.7 is down', '10.0.0.8 is down'],
  ['[fe80::a:1]:80 is down', '[fe80::a:2]:80 is down'],
  ['pay-1.example.com is down', 'pay-2.example.com is down'],
  ['localhost:5432 is down', 'localhost:6379 is down'],
  ['connect ECONNREFUSED 10.0.0.7:5432', 'connect ECONNREFUSED 10.0.0.7:6379'],
  ['getaddrinfo ENOTFOUND redis-1', 'getaddrinfo ENOTFOUND redis-2'],
  ['GET http://shop:8080/7 failed', 'GET http://shop:8081/7 failed'],
  ['nothing listens on port 5432', 'nothing listens on port 6379'],
  ['ER 1062', 'ER 1213'],
  ['exit code 1', 'exit code 137'],
  ['ORA-00942', 'ORA-00001'],
  ['order-7 not found', 'invoice-7 not found'],
  ['connect ECONNREFUSED 10.0.0.7:5432', 'connect ETIMEDOUT 10.0.0.7:5432'],
  ["Cannot read properties of null (reading 'id')", "Cannot read properties of null (reading 'total')"],
])('"%s" and "%s" are different kinds of error', (one, other) => {
  expect(errorKindOf(one)).not.toBe(errorKindOf(other))
})
