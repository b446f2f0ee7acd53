import { describe, expect, test } from 'vitest'
import { parseAddress } from '../../../src/node/connecting/address.js'
import { Servers } from '../../../src/node/connecting/servers.js'

function three() {
  let nowMs = 0
  const servers = new Servers(['a:1', 'b:2', 'c:3'].map(parseAddress), () => nowMs)
  const next = () => servers.next().port
  return {
    servers,
    next,
    pass: (ms: number) => {
      nowMs += ms
    },
  }
}

describe('the next broker to try', () => {
  test('is the next one in the given list', () => {
    const { next } = three()
    expect([next(), next(), next(), next()]).toEqual([1, 2, 3, 1])
  })

  test('is the leader that a broker has named, also if it is not in the list, and then the next one in the list', () => {
    const { servers, next } = three()
    next()
    servers.handleLeader('d:4')
    expect(servers.isRedirected).toBe(true)
    expect([next(), next()]).toEqual([4, 2])
  })

  test('is one of the list again if two brokers keep naming each other', () => {
    const { servers, next } = three()
    const tried = Array.from({ length: 8 }, (_, i) => {
      servers.handleLeader(i % 2 ? 'd:4' : 'e:4')
      return next()
    })
    expect(tried).toEqual([4, 4, 4, 1, 4, 4, 4, 2])
  })

  test('is for a while not a broker that was silent, even if it is named', () => {
    const { servers, next, pass } = three()
    servers.handleSilent(parseAddress('a:1'))
    servers.handleLeader('a:1')
    expect([servers.isRedirected, next(), next(), next()]).toEqual([false, 2, 3, 2])
    pass(5000)
    servers.handleLeader('a:1')
    expect([next(), next(), next()]).toEqual([1, 3, 1])
  })

  test('is the silent broker if the others cannot be reached', () => {
    const { servers, next } = three()
    servers.handleSilent(parseAddress('a:1'))
    expect(next()).toBe(2)
    servers.handleUnreachable(parseAddress('b:2'))
    expect([next(), next()]).toEqual([3, 1])
  })

  test('is the silent broker if there is no other', () => {
    const alone = new Servers([parseAddress('a:1')], () => 0)
    alone.handleSilent(parseAddress('a:1'))
    expect(alone.next().port).toBe(1)
  })

  test('is not a named leader whose address is invalid', () => {
    const { servers, next } = three()
    servers.handleLeader('no address at all')
    expect(next()).toBe(1)
  })
})

describe('a client asks to be passed on to the leader', () => {
  function redirected() {
    const all = three()
    all.servers.handleLeader('d:4')
    all.next()
    expect(all.servers.unreachable).toBeUndefined()
    return all
  }

  test.each<[string, (servers: Servers) => void]>([
    ['a member declines', (servers) => servers.handleDeclined(false)],
    [
      'it has reached a named leader',
      (servers) => {
        servers.handleLeader('e:5')
        servers.next()
        servers.handleEstablished()
      },
    ],
  ])('when it has not reached that leader, until %s', (_, end) => {
    const { servers, next } = redirected()
    servers.handleFailed()
    next()
    servers.handleFailed()
    expect(servers.unreachable).toBe('d:4')
    end(servers)
    expect(servers.unreachable).toBeUndefined()
  })

  test.each([
    ['d:4', 'd:4'],
    ['c:3', undefined],
  ])('also on its next connection, unless the leader %s has one of its own addresses', (leader, asked) => {
    const { servers, next } = three()
    servers.handleLeader(leader)
    next()
    servers.handleFailed()
    next()
    servers.handleEstablished()
    expect(servers.unreachable).toBe(asked)
  })

  test('sooner if it has only ever connected at its own addresses', () => {
    const { servers, next } = three()
    const doubts = (leader: string) => {
      servers.handleLeader(leader)
      return servers.isDoubtful
    }
    next()
    expect(doubts('d:4')).toBe(false)
    servers.handleEstablished()
    expect([doubts('c:3'), doubts('d:4')]).toEqual([false, true])
    next()
    servers.handleEstablished()
    next()
    servers.handleEstablished()
    expect(doubts('e:5')).toBe(false)
  })

  test("when the leader's address leads to a member", () => {
    const { servers } = redirected()
    servers.handleLeader('d:4')
    expect([servers.unreachable, servers.isRedirected]).toEqual(['d:4', false])
  })

  test('when none of its addresses leads, and no broker names another', () => {
    const { servers } = three()
    const asked = [1, 2, 3].map(() => {
      servers.handleDeclined(true)
      return servers.unreachable
    })
    expect(asked).toEqual([undefined, undefined, ''])
  })

  test('but tries a leader that was slow once again after a second', () => {
    const { servers, next, pass } = redirected()
    servers.handleSilent(parseAddress('d:4'))
    next()
    pass(1000)
    servers.handleLeader('d:4')
    expect(next()).toBe(4)
  })
})

test('a client asks for no detour if an election has interrupted its round', () => {
  const { servers } = three()
  for (const isLeaderUnnamed of [true, true, false, true]) servers.handleDeclined(isLeaderUnnamed)
  expect(servers.unreachable).toBeUndefined()
})

test.each([true, false])('a detour avoids a member that hangs; the leader is silent too: %s', (isSilent) => {
  const { servers, next } = three()
  servers.handleSilent(parseAddress('b:2'))
  next()
  servers.handleLeader('d:4')
  const leader = servers.next()
  if (isSilent) servers.handleSilent(leader)
  servers.handleUnreachable(leader)
  expect(next()).toBe(3)
})

test('a load balancer that answers again is not avoided as the address of the leader', () => {
  const servers = new Servers([parseAddress('a:1')], () => 0)
  servers.handleSilent(servers.next())
  for (let i = 0; i < 2; i++) {
    servers.next()
    servers.handleDeclined(false)
    servers.handleLeader('a:1')
  }
  expect(servers.unreachable).toBe('a:1')
})
