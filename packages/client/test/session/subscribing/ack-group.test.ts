import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { AckGroup } from '../../../src/session/subscribing/ack-group.js'

test('a group keeps its first outcome and reports it to every listener, also to late ones', () => {
  const group = new AckGroup()
  const heard: unknown[] = []
  group.onSettled((error) => heard.push(error))
  expect(group.outcome).toBe(undefined)
  group.settle(null)
  group.settle(new GomqError('CLOSED', ''))
  group.onSettled((error) => heard.push(error))
  expect([heard, group.outcome]).toEqual([[null, null], null])
})
