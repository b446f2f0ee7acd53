import { expect, test } from 'vitest'
import { EngineBench } from '../support/engine-bench.js'

const NO = 'NOT_AUTHORIZED'

test.each([
  ['reply/inbox:ann:1', null, undefined],
  ['reply/inbox:ann:1', 'durable', NO],
  ['reply/inbox:ann:denied', null, NO],
  ['reply/inbox:bob:1', null, NO],
  ['reply/inbox:ann:bob:1', null, NO],
  ['reply/inbox::1', null, NO],
  ['reply/inbox:ann:1/#', null, NO],
  ['$share/g/reply/inbox:ann:1', null, NO],
  ['reply/+', null, NO],
])('a user without permissions subscribes to %s under the name %s: the refusal is %s', (filter, name, refusal) => {
  const bench = new EngineBench()
  const user = { secret: 's', roles: [], publish: [], subscribe: [], administer: [] }
  bench.changeUsers(
    { kind: 'addUser', user: { ...user, name: 'root', administer: ['#'] } },
    { kind: 'addUser', user: { ...user, name: 'ann', deny: ['reply/inbox:ann:denied'] } },
  )
  bench.connectAs('ann', 1, 'c')
  bench.sendSubscribe(1, 1, [filter], name === null ? {} : { name })
  expect(bench.takeRefusal(1)).toBe(refusal)
})
