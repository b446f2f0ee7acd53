import { decodeStep } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { StepErrors } from '../../../src/node/steps/step-errors.js'

/** What a later run gets of the value that a step has thrown. */
function again(thrown: unknown): Error {
  const first = new StepErrors()
  first.handleThrown('pay', thrown)
  return new StepErrors().errorOfStep(decodeStep(first.takeCaught('undo')!))!
}

test('a caught error comes again with its fields of plain JSON, and without the largest if not all fit', () => {
  const kept = { status: 402, code: 11_000, body: { reasons: ['limit', null] }, note: 'é'.repeat(500) }
  const dropped = { page: 'é'.repeat(600), at: new Date(0), retry() {}, none: undefined, huge: 1n, ratio: Number.NaN }
  const error = again(Object.assign(new RangeError('no money'), dropped, kept))
  expect([error.message, { ...error }]).toStrictEqual(['no money', { name: 'RangeError', ...kept }])
})

test('a step may throw any value', () => {
  const { proxy, revoke } = Proxy.revocable({}, {})
  revoke()
  for (const thrown of ['text', null, proxy]) expect({ ...again(thrown) }).toStrictEqual({ name: 'Error' })
  expect(again(JSON.parse('{"__proto__": null}'))).toBeInstanceOf(Error)
})
