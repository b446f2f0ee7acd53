import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { DiskFullWait } from '../../../src/session/publishing/disk-full-wait.js'

const refusal = new GomqError('DISK_FULL', 'no room')

test('a producer that waits for disk space retries after 250 ms, then after twice the time, up to 4 s', () => {
  const wait = new DiskFullWait({ next: () => 1 })
  const waits: number[] = []
  let nowMs = 0
  for (let i = 0; i < 7; i++) {
    wait.handleRefused(refusal, nowMs)
    wait.handleRefused(refusal, nowMs + 1)
    waits.push(wait.retryAtMs! - nowMs)
    expect(wait.handleTick(wait.retryAtMs! - 1)).toBe(false)
    nowMs = wait.retryAtMs!
    expect(wait.handleTick(nowMs)).toBe(true)
    expect([wait.retryAtMs, wait.refusal]).toEqual([undefined, refusal])
  }
  expect(waits).toEqual([250, 500, 1000, 2000, 4000, 4000, 4000])
})

test('the waiting time is random, at least half of its value, so that waiting producers do not retry together', () => {
  const wait = new DiskFullWait({ next: () => 0 })
  wait.handleRefused(refusal, 0)
  expect(wait.retryAtMs).toBe(125)
})

test('after a stored batch the next wait starts at 250 ms again', () => {
  const wait = new DiskFullWait({ next: () => 1 })
  wait.handleRefused(refusal, 0)
  wait.handleTick(250)
  wait.handleRefused(refusal, 250)
  wait.handleStored()
  expect([wait.refusal, wait.retryAtMs]).toEqual([undefined, undefined])
  wait.handleRefused(refusal, 1000)
  expect(wait.retryAtMs).toBe(1250)
})
