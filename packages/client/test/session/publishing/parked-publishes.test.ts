import { describe, expect, test } from 'vitest'
import { PARKED_BYTES_MAX, PARKED_PUBLISHES_MAX } from '../../../src/session/limits.js'
import { ParkedPublishes } from '../../../src/session/publishing/parked-publishes.js'
import { message } from '../../harness/messages.js'

const MIB = 1024 * 1024
const DEAF = { resolve() {}, reject() {} }

function park(parked: ParkedPublishes, value: string | Uint8Array, deadlineMs = 1000, waiter = { ...DEAF }) {
  parked.add({ request: message('t', '', { value }), waiter, deadlineMs, turn: 0 })
  return waiter
}

describe('publishes that wait for buffer space', () => {
  test('are limited in number', () => {
    const parked = new ParkedPublishes()
    for (let i = 1; i < PARKED_PUBLISHES_MAX; i++) park(parked, 'x')
    expect(parked.isFull).toBe(false)
    park(parked, 'x')
    expect(parked.isFull).toBe(true)
  })

  test('are limited in bytes, including key and headers', () => {
    const parked = new ParkedPublishes()
    const value = new Uint8Array(MIB)
    for (let i = 0; i < PARKED_BYTES_MAX / MIB - 1; i++) park(parked, value)
    park(parked, 'x'.repeat(MIB / 2 - 1))
    expect(parked.isFull).toBe(false)
    const request = message('t', '', { key: 'k', headers: { name: 'value' } })
    parked.add({ request, waiter: DEAF, deadlineMs: 1000, turn: 0 })
    expect(parked.isFull).toBe(true)
  })

  test('free their bytes whether they are sent, cancelled or timed out', () => {
    const parked = new ParkedPublishes()
    const [first] = [1, 2, 3, 4, 5].map((i) => park(parked, 'x'.repeat(i), 1000 + i))
    expect(parked.bytes).toBe(30)
    expect(parked.remove(first!)).toBe(true)
    expect(parked.remove(first!)).toBe(false)
    expect(parked.bytes).toBe(28)
    expect(parked.takeLate(1001)).toEqual([])
    expect(parked.takeLate(1002).map((each) => each.deadlineMs)).toEqual([1002])
    expect(parked.bytes).toBe(24)
    const taken: number[] = []
    parked.admit(
      () => taken.length === 0,
      (each) => taken.push(each.deadlineMs),
    )
    expect(taken).toEqual([1003])
    expect(parked.bytes).toBe(18)
    expect(parked.nextDeadlineMs()).toBe(1004)
    expect(parked.takeAll().map((each) => each.deadlineMs)).toEqual([1004, 1005])
    expect([parked.bytes, parked.count, parked.nextDeadlineMs()]).toEqual([0, 0, undefined])
  })
})
