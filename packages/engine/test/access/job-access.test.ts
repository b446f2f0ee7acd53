import { jobTopicOf, type Packet, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { idOf, type NewJob, textOf } from '../support/job-bench.js'
import { ROOT, team, teamBench } from '../support/team-bench.js'

const [SHOP, HR, DENIED] = [1, 2, 3]

function jobsBench() {
  const bench = teamBench({ shop: team('shop'), hr: team('hr'), analytics: { subscribe: ['#'], deny: ['hr/#'] } })
  const add = (by: number, ...jobs: NewJob[]) => {
    const answer = bench.answerTo(bench.sendAdd(jobs, by), by)
    if (answer?.type !== PacketType.TRANSACTED) return textOf(answer)
    return answer.knownJobs?.length ? `duplicate of ${Number(answer.knownJobs[1])}` : 'added'
  }
  const join = (by: number, group: string, ...filters: string[]) => {
    bench.sendJoin(by, group, { settings: { filters }, member: by, consumer: 'worker' })
    bench.commitAll()
  }
  const find = (by: number, name: string) => {
    const answer = bench.answerTo(bench.sendAsk(0, 'status', { id: null, group: 'g', name }, by), by)
    return answer?.type === PacketType.JOBRESP ? answer.jobs[0]!.id : textOf(answer)
  }
  return { bench, add, join, find }
}

test("a child's result goes to the workers of its parent while that can run, unless its topic is denied", () => {
  const { bench, add, join } = jobsBench()
  const children = (by: number) => textOf(bench.answerTo(bench.sendAsk(2, 'children', {}, by), by))
  const hidden = 'cancelled: your user may not read its topic'
  join(HR, 'payroll', 'hr/#')
  join(SHOP, 'g', 'shop/#')
  add(ROOT, { number: 1, group: 'payroll', topic: 'hr/a' }, { number: 2, topic: 'shop/a', after: [1] })
  expect([children(SHOP), children(DENIED)]).toEqual([hidden, hidden])
  bench.sendDone(HR, bench.takeHanded(HR)[0]!, 'salary')
  bench.commitAll()
  bench.pass(200)
  expect([children(SHOP), children(DENIED)]).toEqual(['done: salary', hidden])
})

test.each(['result', 'status'] as const)('a wait for the %s of a job ends when the right is taken', (action) => {
  const { bench, add } = jobsBench()
  add(SHOP, { number: 1, topic: 'shop/a' })
  const wait = (by: number) => bench.sendAsk(1, action, { waitMs: 60_000, seen: 'queued 0 ' }, by)
  const [own, other] = [wait(SHOP), wait(DENIED)]
  expect(bench.answerTo(other, DENIED)).toBeUndefined()
  bench.changeUsers({ kind: 'changeUser', name: 'analytics', fields: { deny: ['shop/#'] } })
  expect([textOf(bench.answerTo(other, DENIED)), bench.answerTo(own, SHOP)]).toEqual(['NOT_AUTHORIZED', undefined])
})

describe('a unique name', () => {
  const daily = (number: number, topic: string) => ({ number, topic, name: 'daily' })

  test.each([true, false])("is not held by another team's job that cannot run; with a group: %s", (hasGroup) => {
    const { bench, add, join, find } = jobsBench()
    add(SHOP, daily(1, 'shop/a'))
    if (hasGroup) join(HR, 'g', 'hr/#')
    expect(find(HR, 'daily')).toBe('NO_SUCH_JOB')
    expect([add(HR, daily(2, 'hr/a')), add(HR, daily(3, 'hr/b'))]).toEqual(['added', 'duplicate of 2'])
    if (!hasGroup) expect(add(SHOP, daily(4, 'shop/a'))).toBe('duplicate of 1')
    expect([find(SHOP, 'daily'), find(HR, 'daily')]).toEqual([idOf(1), idOf(2)])
    bench.answerTo(bench.sendAsk(2, 'cancel', {}, HR), HR)
    expect([find(SHOP, 'daily'), find(HR, 'daily')]).toEqual([idOf(1), idOf(2)])
  })

  test('is not held against a user of both teams either', () => {
    const { add, join } = jobsBench()
    add(SHOP, daily(1, 'shop/a'))
    join(HR, 'g', 'hr/#')
    expect(add(ROOT, daily(2, 'hr/a'))).toBe('added')
  })

  test("is held by another team's job that the group can run", () => {
    const { add, join } = jobsBench()
    join(ROOT, 'g', 'hr/#', 'shop/#')
    add(SHOP, daily(1, 'shop/a'))
    expect(add(HR, daily(2, 'hr/a'))).toBe('NOT_AUTHORIZED')
  })
})

describe('a user who may only add jobs to a queue', () => {
  const [group, ADDER] = ['$queues/shop/mail', 2]
  const topic = jobTopicOf(group, {})
  const queueBench = () =>
    teamBench({ shop: team('shop'), adder: { ...team('adder'), publish: ['shop/#', 'adder/#'] } })

  test("does not have the queue's dead jobs copied to a topic", () => {
    const bench = queueBench()
    const create = (by: number, deadLetterTopic: string) => {
      const requestId = bench.requestId()
      const settings = { deadLetterTopic }
      bench.packet(by, { type: PacketType.QUEUEREQ, requestId, action: 'create', group, settings } as Packet)
      const answer = bench.answerTo(requestId, by)
      return answer?.type === PacketType.ERROR
        ? answer.code
        : bench.engine.listing.group(group)?.settings.deadLetterTopic
    }
    expect([create(ADDER, 'adder/dead'), create(SHOP, 'adder/dead')]).toEqual([`${group}/$dead`, 'NOT_AUTHORIZED'])
    expect([create(SHOP, 'shop/dead'), create(ADDER, 'adder/dead')]).toEqual(['shop/dead', 'shop/dead'])
  })

  test("replaces the payload of its own job, and not that of another user's job with the name", () => {
    const bench = queueBench()
    const replaces = (by: number, number: number) => {
      const answer = bench.answerTo(bench.sendAdd([{ number, group, topic, name: 'n', isReplacing: true }], by), by)
      return answer?.type === PacketType.TRANSACTED ? Boolean(answer.knownJobs?.length) : textOf(answer)
    }
    expect([replaces(SHOP, 1), replaces(ADDER, 2), replaces(ADDER, 3)]).toEqual([false, false, true])
  })

  test("replaces its own jobs, beside another user's job with the same id", () => {
    const bench = queueBench()
    const debounced = { group, topic, delay: 60_000, dedupeId: 'a', isReplacing: true }
    const add = (by: number, number: number) => bench.sendAdd([{ ...debounced, number }], by)
    const waiting = () => {
      bench.commitAll()
      bench.pass(200)
      return [1, 2, 3, 4, 5].filter(
        (n) => textOf(bench.answerTo(bench.sendAsk(n, 'status', {}, ROOT), ROOT)) === 'delayed',
      )
    }
    add(SHOP, 1)
    add(ADDER, 2)
    add(ADDER, 3)
    expect(waiting()).toEqual([1, 3])
    add(ROOT, 4)
    expect(waiting()).toEqual([3, 4])
    bench.answerTo(bench.sendAsk(4, 'cancel', {}, ROOT), ROOT)
    add(ADDER, 5)
    expect(waiting()).toEqual([5])
  })

  test.each([{ name: 'a' }, { dedupeId: 'a' }, { number: 1 }])("gets no other user's job as a child by %o", (same) => {
    const bench = queueBench()
    bench.answerTo(bench.sendAdd([{ number: 1, group, topic, ...same }], SHOP), SHOP)
    const child = { number: 2, group, topic, ...same }
    const flow = [child, { number: 3, topic: 'adder/a', after: [child.number] }]
    expect(textOf(bench.answerTo(bench.sendAdd(flow, ADDER), ADDER))).toBe('NOT_AUTHORIZED')
    expect(bench.answerTo(bench.sendAdd(flow, ROOT), ROOT)?.type).toBe(PacketType.TRANSACTED)
  })

  test.each([true, false])('changes only its own jobs as delayed messages; cancelled: %s', (isCancelled) => {
    const bench = queueBench()
    const offsetOfJob = (by: number) => {
      const answer = bench.answerTo(bench.sendAdd([{ number: by, group, topic, delay: 60_000 }], by), by)
      return answer?.type === PacketType.TRANSACTED ? answer.baseOffsets[0]! : -1
    }
    const settle = (by: number, offset: number) => {
      const requestId = bench.requestId()
      const asked = { requestId, group: `$delayed/${topic}`, isCancelled, offsets: [offset] }
      bench.packet(by, { type: PacketType.RETRYREQ, ...asked })
      const answer = bench.answerTo(requestId, by)
      return answer?.type === PacketType.RETRYRESP ? answer.count : textOf(answer)
    }
    const [others, own] = [offsetOfJob(SHOP), offsetOfJob(ADDER)]
    const requestId = bench.requestId()
    bench.packet(ADDER, {
      type: PacketType.LISTREQ,
      requestId,
      group: `$delayed/${topic}`,
      state: 'waiting',
      from: 0,
      countMax: 9,
    } as Packet)
    expect(bench.answerTo(requestId, ADDER)).toMatchObject({ messages: [{ offset: own }] })
    expect([settle(ADDER, others), settle(ADDER, own), settle(SHOP, others)]).toEqual(['NOT_AUTHORIZED', 1, 1])
  })
})
