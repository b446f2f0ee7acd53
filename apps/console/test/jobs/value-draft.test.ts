import { bytesIn } from '@gomq/api'
import { packValue, unpackValue } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { type Body, bodyOf, draftOf, resultIn } from '../../src/jobs/value-draft.js'

test('an edit of one field leaves the types of all others as they are', () => {
  const rest = {
    typed: [new Date(1), Uint8Array.of(0, 255), 2n ** 60n, Number.NaN, Number.NEGATIVE_INFINITY, 1e300, 0.1, null],
    alike: ['1970-01-01T00:00:00.001Z', { $date: 'text' }, { $$bytes: new Date(2) }, { $date: 1, more: 2 }],
  }
  const headers = { 'content-type': 'application/msgpack' }
  const draft = draftOf({ body: packValue({ to: 'ann', ...rest }).toBase64(), encoding: 'base64', headers })
  const edited = bodyOf({ ...draft, text: draft.text.replace('ann', 'bob') }) as Body
  expect([unpackValue(bytesIn(edited.body)), edited.headers]).toEqual([{ to: 'bob', ...rest }, headers])
})

test.for<Body>([{ body: '{"a": 1}' }, { body: 'aGk=', encoding: 'base64' }])('%j stays text or bytes', (body) => {
  expect(bodyOf(draftOf(body))).toEqual(body)
})

test.for([
  ['9007199254740993', 'would be rounded'],
  ['{"$date": "2027-03-01T09:00"}', 'is no $date'],
  ['{"$date": "2027-02-30T09:00Z"}', 'is no $date'],
  ['{"$bytes": "?"}', 'base64'],
  ['{"$bigint": ""}', 'is no $bigint'],
  ['{"$number": "one"}', 'is no $number'],
] as const)('%s is refused', ([text, reason]) => {
  expect(bodyOf({ type: 'json', text })).toMatchObject({ message: expect.stringContaining(reason) })
})

test.for([
  ['', {}],
  ['approved', { result: 'approved' }],
  ['3 days', { result: '3 days' }],
  ['true', { result: true }],
  ['"true"', { result: 'true' }],
  ['{"ok": 1}', { result: { ok: 1 } }],
  ['{ok: 1}', new Error('This is not valid JSON.')],
  ['9007199254740993', new Error('Put long numbers in quotes.')],
] as const)('the typed result %j is %j', ([text, result]) => {
  expect(resultIn(text)).toEqual(result)
})
