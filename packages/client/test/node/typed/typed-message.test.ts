import { expect, test, vi } from 'vitest'
import { InvalidMessageError, InvalidValueError, TypedGroupMessage } from '../../../src/node/typed/typed-message.js'
import { TypedGroupSubscription } from '../../../src/node/typed/typed-topic.js'

test('instanceof recognizes errors from another copy of the client', async () => {
  vi.resetModules()
  const copy = await import('../../../src/node/typed/typed-message.js')
  const issues = [{ message: 'x' }]
  const value = new copy.InvalidValueError('t', issues)
  const message = new copy.InvalidMessageError({ offset: 0, topic: 't' } as never, issues)
  expect([value instanceof InvalidValueError, value instanceof InvalidMessageError]).toEqual([true, false])
  expect([message instanceof InvalidMessageError, message instanceof InvalidValueError]).toEqual([true, false])
  expect(new Error('x') instanceof InvalidValueError).toBe(false)
})

test('a typed message of a group can be postponed, and its subscription stopped', async () => {
  const source = { postpone: vi.fn(), stop: vi.fn() }
  await new TypedGroupMessage(source as never, 1).postpone(500, { wholeTenant: true })
  new TypedGroupSubscription(source as never, undefined as never).stop()
  expect(source.postpone).toHaveBeenCalledWith(500, { wholeTenant: true })
  expect(source.stop).toHaveBeenCalledOnce()
})
