import { PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { CLIENT_IDS_REMEMBERED_MAX } from '../../src/limits.js'
import { ClientInstances } from '../../src/sessions/client-instances.js'
import { batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'

const A = 1001
const B = 1002

describe('a CONNECT that was delayed in the network', () => {
  test('does not affect a later connection of the same client', () => {
    const bench = new EngineBench()
    bench.connect(1, 'c', { instance: A, attempt: 2 })
    bench.sendConnect(2, 'c', { instance: A, attempt: 1 })
    expect(bench.takeRefusal(2)).toBe('CONNECT_TIMEOUT')
    expect(bench.closed.has(1)).toBe(false)
    bench.connect(3, 'c', { instance: A, attempt: 3 })
    expect([bench.takeRefusal(1), bench.takeConnack(3)?.clientId]).toEqual(['SESSION_TAKEN_OVER', 'c'])
  })

  test('does not discard the session, and leaves no will, after the client has gone', () => {
    const bench = new EngineBench()
    bench.connect(1, 'c', { instance: A, attempt: 2 })
    bench.subscribe(1, 1, ['a'], { name: 's' })
    bench.leave(1)
    const will = batchOf('wills', ['lost'], { id: 7 })
    bench.connect(2, 'c', { instance: A, attempt: 1, cleanSession: true, will })
    bench.lose(2)
    expect(bench.dataBatches()).toEqual([])
    bench.connect(3, 'c', { instance: B, attempt: 1 })
    expect(bench.takeConnack(3)?.sessionPresent).toBe(true)
  })
})

describe('a CONNECT of a process that has ended', () => {
  test('does not disconnect its successor, because the broker first sends a ping, which is not answered', () => {
    const bench = new EngineBench()
    bench.connect(1, 'c', { instance: B, attempt: 1 })
    bench.sendConnect(2, 'c', { instance: A, attempt: 1 })
    expect(bench.take(2).map(({ type }) => type)).toEqual([PacketType.PINGREQ])
    bench.lose(2)
    expect(bench.closed.has(1)).toBe(false)
    bench.connect(3, 'c', { instance: B, attempt: 2 })
    expect(bench.takeConnack(3)).toBeDefined()
  })

  test('is refused if it answers the ping with another packet', () => {
    const bench = new EngineBench()
    bench.connect(1, 'c', { instance: B, attempt: 1 })
    bench.sendConnect(2, 'c', { instance: A, attempt: 1 })
    bench.take(2)
    bench.packet(2, { type: PacketType.PINGREQ, requestId: 9 })
    expect(bench.takeRefusal(2)).toBe('PROTOCOL_ERROR')
    expect(bench.closed.has(1)).toBe(false)
  })
})

describe('two processes with one client id', () => {
  test('the newer one gets the session, and the other one is notified, also when it reconnects after a lost connection', () => {
    const bench = new EngineBench()
    bench.connect(1, 'c', { instance: A, attempt: 1 })
    bench.connect(2, 'c', { instance: B, attempt: 1 })
    expect(bench.takeRefusal(1)).toBe('SESSION_TAKEN_OVER')
    bench.connect(3, 'c', { instance: A, attempt: 2 })
    expect(bench.takeRefusal(3)).toBe('SESSION_TAKEN_OVER')
    expect(bench.closed.has(2)).toBe(false)
  })

  test('the older one can work while the newer one is away, and must leave when that comes back', () => {
    const bench = new EngineBench()
    bench.connect(1, 'c', { instance: A, attempt: 1 })
    bench.cut(1)
    bench.connect(2, 'c', { instance: B, attempt: 1 })
    bench.cut(2)
    bench.connect(3, 'c', { instance: A, attempt: 2 })
    expect(bench.takeConnack(3)).toBeDefined()
    bench.connect(4, 'c', { instance: B, attempt: 2 })
    expect([bench.takeRefusal(3), bench.takeConnack(4)?.clientId]).toEqual(['SESSION_TAKEN_OVER', 'c'])
  })

  test('a client of an old version, which has no instance id, takes over from others, and they from it', () => {
    const bench = new EngineBench()
    bench.connect(1, 'c', { instance: A, attempt: 1 })
    bench.connect(2, 'c')
    expect(bench.takeRefusal(1)).toBe('SESSION_TAKEN_OVER')
    bench.connect(3, 'c', { instance: A, attempt: 2 })
    expect([bench.takeRefusal(2), bench.takeConnack(3)?.clientId]).toEqual(['SESSION_TAKEN_OVER', 'c'])
  })
})

test('the instances of the last connected client ids are remembered, up to a limit', () => {
  const instances = new ClientInstances()
  instances.admit('forgotten', { instance: A, attempt: 2 }, undefined)
  instances.admit('busy', { instance: A, attempt: 2 }, undefined)
  for (let i = 0; i < CLIENT_IDS_REMEMBERED_MAX - 1; i++) {
    instances.admit(`c${i}`, { instance: A, attempt: 1 }, undefined)
    if (i === 0) instances.admit('busy', { instance: A, attempt: 3 }, undefined)
  }
  expect(instances.admit('busy', { instance: A, attempt: 2 }, undefined)).toBe('late')
  expect(instances.admit('forgotten', { instance: A, attempt: 1 }, undefined)).toBe('admitted')
})
