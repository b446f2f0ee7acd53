import { epoch } from '@gomq/protocol'
import { describe, expect, it } from 'vitest'
import { LastLeader } from '../../src/core/last-leader.js'

const a = { id: 'a', storeId: 'a1', epoch: epoch(1) }
const other = { id: 'a', storeId: 'a2' }

describe('the last leader that a member has followed', () => {
  it('was alive at its last message, while nothing is known about other brokers', () => {
    const last = new LastLeader()
    expect(last.heardAtMs(a, 50)).toBe(50)
    for (let ms = 0; ms <= 4000; ms += 250) {
      last.handleTick(ms)
      if (ms === 1000) last.handleHello(a, ms)
      if (ms === 1500) last.handleMessage(ms)
    }
    expect([last.heardAtMs(a, 4100), last.heardAtMs(other, 4100)]).toEqual([1500, 4100])
  })

  it('does not count as silent if the member itself was suspended', () => {
    const last = new LastLeader()
    last.handleTick(0)
    last.handleHello(a, 0)
    last.handleTick(250)
    last.handleTick(9000)
    expect(last.heardAtMs(a, 9100)).toBe(9000)
  })
})
