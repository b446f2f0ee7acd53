import { isDrop } from '@gomq/api'
import { type ErrorCode, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { HistoryRecorder } from '../../src/clients/history-recorder.js'
import type { Peer } from '../../src/clients/peer.js'
import { CLIENT_HISTORY_ENTRIES_MAX } from '../../src/limits.js'

/** A recorder whose clock moves by a second with each event. */
function scene() {
  let [nowMs, connectionId] = [0, 0]
  const recorder = new HistoryRecorder(() => (nowMs += 1000))
  const { history } = recorder
  const open = (clientId: string, host = 'h', user = 'ann') => {
    const peer = { connectionId: ++connectionId, isEstablished: true, silentMs: 0 } as Peer
    recorder.handleOpened(peer, 'mqtt', `${host}:${connectionId}`)
    recorder.handleIdentity(peer, { clientId })
    recorder.handleIdentity(peer, { user, isAuthenticated: true })
    return peer
  }
  return {
    history,
    open,
    lose: (peer: Peer, code: ErrorCode | null = null) => recorder.handleOver(peer, code, ''),
    expire: (peer: Peer) => recorder.handleOver(peer, 'AUTH_FAILED', '', 'expired'),
    close: (peer: Peer) => recorder.handleDisconnect(peer, { type: PacketType.DISCONNECT, code: null, message: '' }),
    refuse: (peer: Peer, code: ErrorCode = 'NOT_AUTHORIZED', requestId = 1) =>
      recorder.handleRefusal(peer, { type: PacketType.ERROR, requestId, code, message: '' }),
    troubled: () => history.troubled(nowMs),
    rows: () =>
      history.grouped(history.ranked()).map(({ event }) => `${event.clientId} ${event.reason} ${event.count}`),
  }
}

test('three connections in a row with new ids are one client', () => {
  const { history, open, lose, troubled, rows } = scene()
  for (const id of ['a', 'b']) lose(open(id))
  expect([rows(), troubled().dropping]).toEqual([['b lost 1', 'a lost 1'], []])
  lose(open('c'))
  expect(troubled()).toEqual({ dropping: [{ clientId: 'c', user: 'ann', host: 'h' }], refused: [] })
  expect(history.grouped(history.ranked())).toMatchObject([
    { event: { ids: 3, count: 3, firstAt: 2000, lastAt: 6000 } },
  ])
})

test('clients of different users or hosts are not summed', () => {
  const { open, lose, rows } = scene()
  lose(open('a'))
  lose(open('b', 'h', 'bob'))
  lose(open('c', 'elsewhere'))
  lose(open('d'))
  expect(rows()).toHaveLength(4)
  for (const id of ['x', 'y', 'z']) for (const host of ['i', 'j']) lose(open(id + host, host))
  expect(rows().slice(0, 2)).toEqual(['zj lost 3', 'zi lost 3'])
})

test.each([
  ['ids', ['a', 'b', 'c']],
  ['no ids', ['', '', '']],
])('devices with %s that lose their router together do not keep dropping', (_, ids) => {
  const { open, lose, troubled } = scene()
  for (const peer of ids.map((id) => open(id))) lose(peer)
  expect(troubled().dropping).toEqual([])
})

test('a client without an id keeps dropping', () => {
  const { open, lose, troubled } = scene()
  for (let i = 0; i < 3; i++) lose(open(''))
  expect(troubled().dropping).toEqual([{ clientId: '', user: 'ann', host: 'h' }])
})

test('devices that return under their ids, or are taken over, keep their rows', () => {
  const { open, lose, rows } = scene()
  for (const id of ['a', 'b', 'c']) lose(open(id))
  open('b')
  for (const id of ['d', 'e', 'f']) lose(open(id), 'SESSION_TAKEN_OVER')
  expect(rows()).toHaveLength(6)
})

test('a device may connect again before its silent connection times out', () => {
  const { open, lose, rows } = scene()
  for (const peer of ['a', 'b', 'c'].map((id) => open(id)))
    lose(Object.assign(peer, { silentMs: 3000 }), 'KEEP_ALIVE_TIMEOUT')
  expect(rows()).toEqual(['c keep-alive 3'])
})

test('two such devices behind one router share a row', () => {
  const { open, lose, rows } = scene()
  for (const round of [1, 2, 3]) for (const peer of [open(`a${round}`), open(`b${round}`)]) lose(peer)
  expect(rows()).toEqual(['b3 lost 6'])
})

test.for([
  ['disconnects', 'close', 'closed', 'id-'],
  ['just exits', 'lose', 'lost', 'script-'],
] as const)('dead devices keep their rows beside a script with new ids that %s', ([, end, reason, prefix]) => {
  const { open, troubled, rows, ...ends } = scene()
  let runs = 0
  const runScript = () => {
    for (let i = 0; i < 3; i++) ends[end](open(`${prefix}${runs++}`))
  }
  const [fish, meat] = [open('fish'), open('meat')]
  ends.lose(fish)
  runScript()
  const milk = open('milk')
  ends.lose(meat)
  runScript()
  ends.lose(milk)
  expect(rows().sort()).toEqual([`${prefix}5 ${reason} 6`, 'fish lost 1', 'meat lost 1', 'milk lost 1'].sort())
  expect(troubled().dropping.map(({ clientId }) => clientId)).toEqual(end === 'lose' ? ['script-5'] : [])
})

test('a device that was refused before it died is not summed with a script that was refused too', () => {
  const { open, lose, close, refuse, rows } = scene()
  for (const id of ['a', 'b', 'c', 'd']) {
    const peer = open(id)
    refuse(peer)
    if (id === 'b') lose(peer)
    else close(peer)
  }
  expect(rows()).toEqual(['d permission 3', 'b lost 1', 'b permission 1', 'd closed 3'])
})

test('refused devices are summed only once their connections have ended, and normal ends are no drops', () => {
  const { open, close, refuse, troubled, rows } = scene()
  for (const id of ['a', 'b', 'c']) refuse(open(id))
  for (const id of ['x', 'y', 'z']) {
    const peer = open(id)
    for (let i = 0; i < 2; i++) refuse(peer)
    close(peer)
  }
  expect(rows()).toEqual(['z permission 6', 'c permission 1', 'b permission 1', 'a permission 1', 'z closed 3'])
  const { dropping, refused } = troubled()
  expect([dropping, refused.map(({ clientId, host }) => host ?? clientId)]).toEqual([[], ['a', 'b', 'c', 'h']])
})

test('a refusal for another reason than permissions counts only for QoS 0, and a drop does not hide it', () => {
  const { open, lose, refuse, troubled } = scene()
  refuse(open('asks'), 'LIMIT_EXCEEDED')
  const sends = open('sends')
  refuse(sends, 'LIMIT_EXCEEDED', 0)
  lose(sends)
  expect(troubled().refused).toEqual([{ clientId: 'sends', user: 'ann' }])
})

test('ever new ids do not push a device of the same user out of the history', () => {
  const { open, lose, rows } = scene()
  for (let i = 0; i < 2; i++) lose(open('till'))
  for (let i = 0; i < 10_100; i++) lose(open(`new-${i}`))
  expect(rows()).toEqual(['new-10099 lost 9999', 'till lost 2'])
})

test('expired tokens are no drops, and rank behind trouble', () => {
  const { open, lose, expire, troubled, rows } = scene()
  lose(open('till'))
  for (let i = 0; i < 3; i++) expire(open('tab', 'h', 'page:ann'))
  expect([rows(), troubled().dropping]).toEqual([['till lost 1', 'tab expired 3'], []])
  expect(isDrop({ kind: 'disconnected', reason: 'expired' })).toBe(false)
})

test('the users of tokens free capacity in a full history for each other, and not at the cost of a stored user', () => {
  const { history, open, lose } = scene()
  lose(open('till'))
  for (let i = 0; i < CLIENT_HISTORY_ENTRIES_MAX.troubled; i++) lose(open('tab', 'h', `page:${i}`))
  expect(history.ranked().at(-1)!.event.clientId).toBe('till')
})
