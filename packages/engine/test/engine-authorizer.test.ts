import { GomqError, type GroupSettingsPart, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { Authorizer, Credentials } from '../src/access/authorizer.js'
import { batchOf } from './support/client-batch.js'
import { connected, EngineBench } from './support/engine-bench.js'
import { GroupBench } from './support/group-bench.js'

const refused = (what: string) => new GomqError('NOT_AUTHORIZED', `nobody may touch ${what}`)

/** Accepts clients that have a password. Only `root` may use topics that begin with `secret`. */
function guard(asked: Credentials[] = []): Authorizer {
  return {
    connect: (credentials) => {
      asked.push(credentials)
      return credentials.authData === null
        ? new GomqError('AUTH_FAILED', 'show a password')
        : { user: new TextDecoder().decode(credentials.authData) }
    },
    mayPublish: ({ user }, topic) => (user !== 'root' && topic.startsWith('secret') ? refused(topic) : undefined),
    maySubscribe: ({ user }, filter) => (user !== 'root' && filter.startsWith('secret') ? refused(filter) : undefined),
  }
}

const as = (user: string) => ({ authMethod: 'PLAIN', authData: new TextEncoder().encode(user) })

describe('an authorizer', () => {
  test('gets the credentials and the address of each client', () => {
    const asked: Credentials[] = []
    const bench = new EngineBench({ authorizer: guard(asked) })
    bench.connect(1, 'c', as('ann'))
    expect(asked).toEqual([{ clientId: 'c', remote: 'client-1', ...as('ann') }])
    expect(bench.takeConnack(1)).toBeDefined()
  })

  test('can refuse a connection, which then does not take over the client id', () => {
    const bench = new EngineBench({ authorizer: guard() })
    bench.connect(1, 'c', as('ann'))
    bench.connect(2, 'c')
    expect(bench.takeRefusal(2)).toBe('AUTH_FAILED')
    expect(bench.closed).toEqual(new Set([2]))
  })

  test('can refuse a publish: nothing is stored, and the connection stays open', () => {
    const bench = new EngineBench({ authorizer: guard() })
    bench.connect(1, 'c', as('ann'))
    const batches = bench.log.length
    bench.sendPublish(1, 'secret/x', ['m'], { id: 7 })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    expect(bench.log.length).toBe(batches)
    bench.publish(1, 'open/x', ['m'], { id: 7 })
    expect(bench.take(1).map(({ type }) => type)).toEqual([PacketType.PUBACK])
  })

  test('can refuse a message of QoS 0, which is dropped without an answer, and the connection stays open', () => {
    const bench = new EngineBench({ authorizer: guard() })
    bench.connect(1, 'root', as('root'))
    bench.sendSubscribe(1, 1, ['#'])
    bench.connect(2, 'c', as('ann'))
    bench.take(2)
    bench.sendPublish(2, 'secret/x', ['m'], { qos: 0 })
    bench.sendPublish(2, 'secret/x', ['kept'], { qos: 0, retain: true })
    expect(bench.engine.stats['droppedMessages']).toBe(2)
    bench.publish(2, 'open/x', ['next'], { qos: 0 })
    expect(bench.takeTexts(1)).toEqual(['next'])
    expect(bench.take(2)).toMatchObject([{ type: PacketType.ERROR, requestId: 0, code: 'NOT_AUTHORIZED' }])
    expect(bench.closed.size).toBe(0)
  })

  test('can refuse a subscription because of one filter, also a durable one', () => {
    const bench = new EngineBench({ authorizer: guard() })
    bench.connect(1, 'c', as('ann'))
    bench.sendSubscribe(1, 1, ['open', 'secret/+'])
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    bench.subscribe(1, 1, ['secret/+'], { name: 's' })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    expect(bench.engine.stats).toMatchObject({ subscriptions: 0, durableSubscriptions: 0 })
  })

  test('can refuse a group whose dead letters its creator may not publish', () => {
    const bench = new GroupBench({ authorizer: guard() })
    bench.connect(1, 'c', as('ann'))
    const make = (settings: GroupSettingsPart) => {
      bench.sendJoin(1, 'g', { settings })
      bench.commitAll()
    }
    make({ filters: ['open/#'], deadLetterTopic: 'secret/x' })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    make({ filters: ['secret/#'] })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    expect([...bench.engine.listing.groupNames()]).toEqual([])
    make({ filters: ['open/#'] })
    expect([...bench.engine.listing.groupNames()]).toEqual(['g'])
  })

  test('can refuse a connection because of its will', () => {
    const bench = new EngineBench({ authorizer: guard() })
    const batches = bench.log.length
    bench.connect(1, 'c', { ...as('ann'), will: batchOf('secret/x', ['m'], { id: 7 }) })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    expect(bench.log.length).toBe(batches)
    bench.connect(2, 'c', { ...as('root'), will: batchOf('secret/x', ['m'], { id: 7 }) })
    expect(bench.takeConnack(2)).toBeDefined()
  })
})

describe('for the broker QoS 2 is the same as QoS 1:', () => {
  test('messages are delivered again until they are acknowledged', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['a'], { name: 's', qos: 2 })
    bench.publishFrom('a', ['m1', 'm2'], { qos: 2, id: 7 })
    const delivered = bench.takeDelivered(1)
    expect(delivered.map(({ text }) => text)).toEqual(['m1', 'm2'])
    const { offset } = delivered[0]!
    bench.request(1, { type: PacketType.ACK, requestId: 9, subscriptionId: 1, ranges: [offset, offset + 1] })
    expect(bench.take(1)).toContainEqual({ type: PacketType.ACKED, requestId: 9 })
    bench.crash()
    bench.connect(1, 'c')
    bench.subscribe(1, 1, ['a'], { name: 's', qos: 2 })
    expect(bench.takeDelivered(1)).toEqual([delivered[1]])
  })

  test('a batch with QoS 2 is stored once, however often it is published', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['a'], { qos: 2 })
    for (let i = 0; i < 3; i++) bench.publishFrom('a', ['once'], { qos: 2, id: 7 })
    expect(bench.takeTexts(1)).toEqual(['once'])
  })
})
