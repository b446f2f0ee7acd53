import type { GroupSettingsPart } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { NATIVE } from '../support/engine-bench.js'
import { texts } from '../support/group-bench.js'
import { ROOT, teamBench } from '../support/team-bench.js'

const [DENIED, READER] = [1, 2]

function lettersBench() {
  const bench = teamBench({ analytics: { subscribe: ['#'], deny: ['hr/#'] }, operator: { subscribe: ['dead/#'] } })
  bench.sendJoin(ROOT, 'all', { settings: { filters: ['hr/#', 'shop/#'] } })
  /** Makes three dead letters in one batch. The one in the middle is denied. */
  const fail = () => {
    for (const topic of ['shop/a', 'hr/b', 'shop/c']) bench.publish(ROOT, topic, [topic], { keys: ['k'] })
    bench.settle(ROOT, bench.takeHanded(ROOT), 'dead')
  }
  return { bench, fail }
}

test.each(['tailing', 'catching up'])('a subscriber that is %s gets no letter of a denied message', (state) => {
  const { bench, fail } = lettersBench()
  if (state === 'catching up') fail()
  for (const id of [DENIED, READER]) bench.subscribe(id, 1, ['dead/#'], { name: 's', from: { kind: 'earliest' } })
  if (state === 'tailing') fail()
  expect(bench.takeTexts(DENIED)).toEqual(['shop/a', 'shop/c'])
  expect(bench.takeTexts(READER)).toEqual(['shop/a', 'hr/b', 'shop/c'])
})

test('joined batches have no letter of a denied message', () => {
  const { bench, fail } = lettersBench()
  fail()
  fail()
  bench.connectAs('analytics', 7, 'joining', { features: NATIVE })
  bench.subscribe(7, 1, ['dead/#'], { from: { kind: 'earliest' } })
  expect(bench.takeTexts(7)).toEqual(['shop/a', 'shop/c', 'shop/a', 'shop/c'])
})

test.each<GroupSettingsPart>([{}, { orderBy: 'key' }, { tenants: { by: 'key', inWorkMax: 1 } }])(
  'a group with %j gives up a letter that its consumer must not get, and goes on',
  (settings) => {
    const { bench, fail } = lettersBench()
    fail()
    bench.sendJoin(DENIED, 'watch', { settings: { filters: ['dead/all'], ...settings } })
    bench.commitAll()
    const got: string[] = []
    for (let handed = bench.takeHanded(DENIED); handed.length > 0; handed = bench.takeHanded(DENIED)) {
      got.push(...texts(handed))
      bench.settle(DENIED, handed)
    }
    expect(got).toEqual(['shop/a', 'shop/c'])
    expect(bench.engine.listing.deadOf('watch', 0, 10)).toHaveLength(1)
  },
)

test('the letter of a letter stays denied', () => {
  const { bench, fail } = lettersBench()
  fail()
  // Its first letters are no longer known as those of the group.
  bench.command(({ groups }, nowMs) => groups.put('all', { deadLetterTopic: 'elsewhere' }, undefined, nowMs))
  bench.sendJoin(READER, 'second', { settings: { filters: ['dead/all'] } })
  bench.commitAll()
  bench.settle(READER, bench.takeHanded(READER), 'dead')
  expect(bench.stored('dead/second')).toHaveLength(3)
  bench.subscribe(DENIED, 1, ['dead/second'], { from: { kind: 'earliest' } })
  expect(bench.takeTexts(DENIED)).toEqual(['shop/a', 'shop/c'])
})

test.each(['hr/a', '$delayed/60/hr/a'])('the letter of a refused MQTT message to %s stays denied', (topic) => {
  const { bench } = lettersBench()
  for (const id of [DENIED, READER]) bench.subscribe(id, 1, ['dead/#'])
  bench.publish(ROOT, 'dead/mqtt/refused', ['salary'], { headers: { 'dead-topic': topic }, id: 7 })
  expect([bench.takeTexts(DENIED), bench.takeTexts(READER)]).toEqual([[], ['salary']])
})

test("a message's own headers do not replace the origin in its letter", () => {
  const { bench } = lettersBench()
  for (const id of [DENIED, READER]) bench.subscribe(id, 1, ['dead/#'])
  bench.publish(ROOT, 'hr/a', ['salary'], { headers: { 'dead-topic': 'shop/a', 'dead-first-topic': 'shop/a' }, id: 7 })
  bench.settle(ROOT, bench.takeHanded(ROOT), 'dead')
  expect([bench.takeTexts(DENIED), bench.takeTexts(READER)]).toEqual([[], ['salary']])
})
