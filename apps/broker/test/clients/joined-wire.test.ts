import { expect, test } from 'vitest'
import { joinWires } from '../../src/clients/joined-wire.js'
import { PendingOutput } from '../../src/clients/pending-output.js'
import type { Wire } from '../../src/clients/wire.js'
import { PENDING_OUTPUT_BYTES_LOW, PENDING_OUTPUT_BYTES_MAX } from '../../src/limits.js'

/** A wire whose remote end reads only when the test tells it to. */
class SlowWire implements Wire {
  readonly remote = 'memory'
  pendingBytes = 0
  isPaused = false
  isEnded = false

  write(chunks: readonly Uint8Array[]): void {
    for (const { byteLength } of chunks) this.pendingBytes += byteLength
  }
  end(): void {
    this.isEnded = true
  }
  destroy(): void {
    this.isEnded = true
  }
  pause(): void {
    this.isPaused = true
  }
  resume(): void {
    this.isPaused = false
  }
}

test('data of one wire is read exactly as fast as the remote end of the other wire reads it', () => {
  const [client, leader] = [new SlowWire(), new SlowWire()]
  const [ofClient, ofLeader] = joinWires(client, leader, new PendingOutput(Number.POSITIVE_INFINITY))
  ofClient.handleBytes(new Uint8Array(PENDING_OUTPUT_BYTES_MAX))
  expect(client.isPaused).toBe(false)
  ofClient.handleBytes(new Uint8Array(1))
  expect([client.isPaused, leader.isPaused]).toEqual([true, false])
  leader.pendingBytes = PENDING_OUTPUT_BYTES_LOW + 1
  ofLeader.handleProgress()
  expect(client.isPaused).toBe(true)
  leader.pendingBytes = PENDING_OUTPUT_BYTES_LOW
  ofLeader.handleProgress()
  expect(client.isPaused).toBe(false)
  ofClient.handleClosed()
  expect([client.isEnded, leader.isEnded]).toEqual([false, true])
})

test('many clients that do not read share one limit, which is free again when they have closed', () => {
  const [all, chunkBytes] = [new PendingOutput(2_000_000), 64_000]
  const pairs = Array.from({ length: 20 }, () => {
    const [client, leader] = [new SlowWire(), new SlowWire()]
    const [ofClient, ofLeader] = joinWires(client, leader, all)
    while (!leader.isPaused) ofLeader.handleBytes(new Uint8Array(chunkBytes))
    return { client, leader, ofClient, ofLeader }
  })
  expect(pairs.slice(2).map(({ client }) => client.pendingBytes)).toEqual(Array(18).fill(chunkBytes))
  const quick = pairs.at(-1)!
  quick.client.pendingBytes = 0
  quick.ofClient.handleProgress()
  expect([quick.leader.isPaused, all.isCrowded]).toEqual([false, true])
  for (const { ofClient, ofLeader } of pairs) {
    ofClient.handleClosed()
    ofLeader.handleBytes(new Uint8Array(chunkBytes))
  }
  expect(all.isCrowded).toBe(false)
})
