import { GomqError, type GroupSettingsPart, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { allowAll } from '../../src/access/authorizer.js'
import { Principal } from '../../src/access/principal.js'
import type { GroupChange } from '../../src/groups/operating/group-commands.js'
import { textOf } from '../support/job-bench.js'
import { team, teamBench } from '../support/team-bench.js'

const [SHOP, READER, WORKER] = [1, 2, 3]
const [JOINED, REFUSED] = ['joined', 'NOT_AUTHORIZED']

function shopBench() {
  const reads = { subscribe: ['shop/#'] }
  const bench = teamBench({ shop: team('shop'), reader: reads, worker: reads })
  let subscriptionId = 0
  const join = (id: number, settings: GroupSettingsPart = {}, group = 'g') => {
    bench.take(id)
    bench.sendJoin(id, group, { settings, subscriptionId: ++subscriptionId })
    bench.commitAll()
    const [answer] = bench.take(id)
    return answer?.type === PacketType.JOINED ? JOINED : answer?.type === PacketType.ERROR && answer.code
  }
  const put = (change: GroupChange, group = 'g') =>
    bench.command(({ groups }, nowMs) => groups.put(group, change, undefined, nowMs))
  return { bench, join, put, settings: () => bench.engine.listing.group('g')!.settings }
}

describe('a group without an owner', () => {
  test.each([true, false])('belongs to its first consumer, also after a crash (made by an operator: %s)', (isMade) => {
    const { bench, join, put } = shopBench()
    if (isMade) put({ filters: ['shop/#'] })
    expect(join(WORKER, { filters: ['shop/#'], owner: 'reader' })).toBe(JOINED)
    expect(join(READER)).toBe(REFUSED)
    bench.crash()
    for (const [id, user] of [[WORKER, 'worker'] as const, [READER, 'reader'] as const]) bench.connectAs(user, id, user)
    expect([join(READER), join(WORKER), join(WORKER)]).toEqual([REFUSED, JOINED, JOINED])
  })

  test('belongs to the first of two users who take over HTTP at the same moment', () => {
    const { bench, put, settings } = shopBench()
    put({ filters: ['shop/#'] })
    const answers: Record<string, string> = {}
    for (const user of ['worker', 'reader']) {
      const principal = new Principal(
        { ...allowAll, mayAdminister: () => new GomqError('NOT_AUTHORIZED', 'no') },
        { user },
      )
      const request = { principal, remote: user, messagesMax: 1, bytesMax: 1e6, waitMs: 0, leaseMs: undefined }
      bench.engine.commands.taking.take('g', request, bench.nowMs, (taken) => {
        answers[user] = taken instanceof GomqError ? taken.code : JOINED
      })
    }
    bench.commitAll()
    expect([settings().owner, answers]).toEqual(['worker', { worker: JOINED, reader: REFUSED }])
  })

  test('is open to all readers if an operator says so', () => {
    const { join, put } = shopBench()
    put({ filters: ['shop/#'] })
    put({ owner: false })
    expect([join(WORKER), join(READER)]).toEqual([JOINED, JOINED])
  })

  test('lets a reader join and change what an administrator has set', () => {
    const { join, put, settings } = shopBench()
    put({ filters: ['shop/#'], maxAttempts: 10 })
    expect(join(READER, { maxAttempts: 1, owner: 'worker' })).toBe(JOINED)
    expect([settings().maxAttempts, settings().owner]).toEqual([1, 'reader'])
  })

  test('keeps what a team has set from a reader, also after a crash, and leaves it the other settings', () => {
    const { bench, join, put, settings } = shopBench()
    put({ filters: ['shop/#'], tenants: { by: 'key' }, isByTeam: true })
    put({ maxAttempts: 10, isByTeam: true })
    bench.crash()
    for (const [id, user] of [[SHOP, 'shop'] as const, [READER, 'reader'] as const]) bench.connectAs(user, id, user)
    for (const said of [{ maxAttempts: 1 }, { tenants: false as const }, { filters: ['shop/a'] }])
      expect(join(READER, said)).toBe(REFUSED)
    expect(join(READER, { filters: ['shop/#'], maxAttempts: 10, ackTimeoutMs: 5000 })).toBe(JOINED)
    expect(join(READER, { maxAttempts: 1 })).toBe(REFUSED)
    expect(join(SHOP, { maxAttempts: 2 })).toBe(JOINED)
    expect(settings()).toMatchObject({ maxAttempts: 2, ackTimeoutMs: 5000, tenants: { by: 'key' } })
  })
})

describe('a group with an owner', () => {
  test('disconnects other readers, and admits the owner and those who administer its topics', () => {
    const { bench, join, put } = shopBench()
    expect(join(READER, { filters: ['shop/#'] })).toBe(JOINED)
    put({ owner: 'worker' })
    expect(bench.takeRefusal(READER)).toBe('CONNECTION_LOST')
    bench.connectAs('reader', 4, 'reader')
    expect([join(4), join(WORKER, { maxAttempts: 2 }), join(SHOP)]).toEqual([REFUSED, JOINED, JOINED])
    put({ owner: false })
    expect(join(4)).toBe(JOINED)
  })

  test('disconnects its owner when it gets topics that the owner may not read', () => {
    const { bench, join, put } = shopBench()
    put({ filters: ['shop/#'], owner: 'worker' })
    expect(join(WORKER)).toBe(JOINED)
    put({ filters: ['shop/#', 'hr/#'] })
    expect(bench.takeRefusal(WORKER)).toBe('CONNECTION_LOST')
  })

  test('may belong to a role, and disconnects a user who loses it', () => {
    const { bench, join, put } = shopBench()
    bench.changeUsers(
      { kind: 'putRole', role: { name: 'mailers', publish: [], subscribe: [], administer: [] } },
      { kind: 'changeUser', name: 'worker', fields: { roles: ['mailers'] } },
    )
    put({ filters: ['shop/#'], owner: 'mailers' })
    expect([join(READER), join(WORKER)]).toEqual([REFUSED, JOINED])
    bench.changeUsers({ kind: 'changeUser', name: 'worker', fields: { roles: [] } })
    expect(bench.takeRefusal(WORKER)).toBe('CONNECTION_LOST')
  })
})

test('a worker sets no labels, whether it makes its queue or finds it', () => {
  const { bench, join } = shopBench()
  for (const text of ['made', 'found']) {
    expect(join(SHOP, { labels: { text } }, '$queues/shop/mail')).toBe(JOINED)
    expect(bench.engine.listing.settingsOf('$queues/shop/mail')!.labels).toBeUndefined()
  }
})

test('a reader neither makes a queue nor works on it, until it is the owner', () => {
  const { bench, join, put } = shopBench()
  const queue = '$queues/shop/mail'
  expect(join(READER, { owner: 'reader' }, queue)).toBe(REFUSED)
  expect(bench.engine.listing.group(queue)).toBeUndefined()
  expect([join(SHOP, {}, queue), join(WORKER, {}, queue)]).toEqual([JOINED, REFUSED])
  put({ owner: 'worker' }, queue)
  expect([join(WORKER, {}, queue), join(READER, {}, queue)]).toEqual([JOINED, REFUSED])
})

test("a reader's own group on the same topics finishes no job of another group or of a queue", () => {
  const { bench, join, put } = shopBench()
  put({ filters: ['shop/a'], owner: 'worker' })
  expect(join(READER, { filters: ['shop/a'] }, 'mine')).toBe(JOINED)
  bench.answerTo(bench.sendAdd([{ number: 1, topic: 'shop/a' }], SHOP), SHOP)
  const [copy] = bench.takeHanded(READER)
  expect(bench.answerTo(bench.sendDone(READER, copy!, 'forged'), READER)?.type).toBe(PacketType.SETTLED)
  expect(textOf(bench.answerTo(bench.sendAsk(1, 'result', {}, SHOP), SHOP))).toBe('queued')
  expect(join(READER, { filters: ['$queues/shop/mail/#'] }, 'other')).toBe('INVALID_FILTER')
})
