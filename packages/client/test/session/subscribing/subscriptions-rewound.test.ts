import { type LogRun, type Offset, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { Outcome } from '../../harness/messages.js'
import { batchAt } from '../../harness/scripted-broker.js'
import { DEAF, DURABLE, drain, SessionPair } from '../../harness/session-pair.js'

const run = (id: string, startOffset: number): LogRun => ({ id, startOffset: startOffset as Offset })

/** A subscription that has received three messages, at 0, 1 and 2, of a log whose first run is `a`. */
function subscribed(init: Partial<typeof DURABLE> = {}) {
  const pair = new SessionPair()
  const { session } = pair
  const reported: number[][] = []
  const listener = { ...DEAF, handleRewound: (from: Offset, to: Offset) => void reported.push([from, to]) }
  const state = session.subscribe({ ...DURABLE, ...init }, listener, new Outcome(), 1000)
  const deliver = (offset: number, ...values: string[]) => pair.deliver(batchAt(offset, 't/a', ...values))
  /** Connects to a broker whose log has these runs. @returns SUBSCRIBE and the acknowledgements that were sent */
  const connect = (logRuns: LogRun[] | undefined, startOffset = 0) => {
    pair.reconnect(logRuns && { logRuns })
    const subscribe = pair.takeOnly(PacketType.SUBSCRIBE)
    pair.suback(subscribe, startOffset)
    return { subscribe, acks: pair.takeAll(PacketType.ACK) }
  }
  connect([run('a', 0)])
  deliver(0, 'old 0', 'old 1', 'old 2')
  return { session, pair, state, reported, deliver, connect }
}

/** Takes all waiting messages, each with its delivery. */
function takeAll({ state }: ReturnType<typeof subscribed>) {
  const taken = []
  while (state.advance()) taken.push({ offset: state.records.offsetAt(state.index), records: state.records })
  return taken
}

describe('after a reconnect to a log that was reset, or to another log,', () => {
  test('new messages at known offsets are delivered, and the subscription learns from which offset on', () => {
    const all = subscribed({ name: null })
    const { state, reported, deliver, connect } = all
    takeAll(all)
    const { subscribe } = connect([run('a', 0), run('x', 1)])
    expect(subscribe.from).toEqual({ kind: 'offset', offset: 1 })
    expect(reported).toEqual([[1, 3]])
    deliver(1, 'new 1', 'new 2')
    expect(drain(state)).toEqual([
      [1, 'new 1'],
      [2, 'new 2'],
    ])
    connect([run('q', 0)])
    expect(reported.slice(1)).toEqual([[0, 3]])
  })

  test('an acknowledgement of a lost message does not acknowledge the new one at its offset, whenever it was made', () => {
    const all = subscribed()
    const { session, pair, state, deliver, connect } = all
    const [first, second, third] = takeAll(all)
    const made = state.ack(first!.offset, first!.records)!
    const gone = state.ack(second!.offset, second!.records)!
    session.flush(1000)
    pair.take()
    // The group of acknowledgements was not answered. Only the part for messages that still exist is sent again.
    const { acks } = connect([run('a', 0), run('x', 1)], 1)
    expect(acks).toMatchObject([{ ranges: [0, 1] }])
    expect([made.outcome, gone.outcome]).toEqual([undefined, undefined])
    expect(state.ack(third!.offset, third!.records)).toBeUndefined()
    deliver(1, 'new 1', 'new 2')
    const news = takeAll(all)
    expect(news.map(({ offset }) => offset)).toEqual([1, 2])
    expect(state.ack(news[1]!.offset, news[1]!.records)).toBeDefined()
    const { acks: later } = connect([run('q', 0)])
    expect(later).toEqual([])
    expect([made.outcome, gone.outcome]).toEqual([null, null])
  })

  test('messages that still wait in the client are delivered', () => {
    const { state, deliver, connect } = subscribed()
    connect([run('q', 0)])
    deliver(0, 'new 0')
    expect(drain(state).map(([, text]) => text)).toEqual(['old 0', 'old 1', 'old 2', 'new 0'])
  })
})

test('a log that was only continued, or a broker that does not report the runs of its log, changes nothing', () => {
  const { state, reported, deliver, connect } = subscribed({ name: null })
  drain(state)
  for (const runs of [[run('a', 0), run('b', 3)], undefined, [run('c', 900)], [run('c', 900), run('d', 1000)]]) {
    expect(connect(runs).subscribe.from).toEqual({ kind: 'offset', offset: 3 })
    deliver(0, 'old 0', 'old 1', 'old 2')
  }
  expect([reported, drain(state)]).toEqual([[], []])
})
