import type { Offset } from '@gomq/protocol'
import { describe, expect, it } from 'vitest'
import { checkGroups } from '../../src/groups/group-checker.js'
import { type Dispatch, GroupHistory, type Word } from '../../src/groups/group-history.js'
import { type GroupPlan, letterValue, tenantValue } from '../../src/groups/group-plan.js'
import { History, type PublishCall } from '../../src/history.js'

const PLAN: GroupPlan = {
  name: 'g',
  settings: { filters: ['w/+'], orderBy: 'key', maxAttempts: 3, ackTimeoutMs: 1_500 },
  members: 2,
  transactShare: 0,
}

/**
 * A history of three messages with one key. The first is done with a result, and the second after a retry. The third
 * was dead, was dispatched again, and is then done.
 */
function soundHistory() {
  const history = new History()
  history.publishes.push(publish(0), publish(1), publish(2))
  history.readBack = [
    ...[0, 1, 2].map((sequence) => ({ offset: sequence as Offset, topic: 'w/a', value: `p#${sequence}` })),
    { offset: 3 as Offset, topic: 'results/g', value: 'work:0 by m 1' },
    { offset: 4 as Offset, topic: 'dead/g', value: letterValue('g', '2', '3') },
  ]
  const group = new GroupHistory(PLAN)
  group.dispatches.push(dispatch(0, 1, 10), dispatch(1, 1, 30), dispatch(1, 2, 50))
  group.dispatches.push(dispatch(2, 1, 70), dispatch(2, 2, 80), dispatch(2, 3, 90), dispatch(2, 1, 210))
  group.words.push({ ...word(0, 'done', 20), result: 'work:0 by m 1' }, word(1, 'retry', 40), word(1, 'done', 60))
  group.words.push(word(2, 'retry', 75), word(2, 'retry', 85), word(2, 'retry', 95), word(2, 'done', 220))
  group.dead = [{ offset: 2, letterOffset: 4 }]
  group.redrivenMs = 200
  return { history, group }
}

function publish(sequence: number): PublishCall {
  const flags = { isLogged: true, isRetained: false, isTombstone: false, duringFaults: true }
  return { publisher: 'p', sequence, topic: 'w/a', key: 'k', calledMs: 0, outcome: 'ok', offset: sequence, ...flags }
}

function dispatch(offset: number, attempt: number, sentMs: number): Dispatch {
  return { member: 'm', offset, attempt, sentMs }
}

function word(offset: number, said: Word['said'], saidMs: number): Word {
  return { member: 'm', offset, said, saidMs, heardMs: saidMs, result: null, outcome: 'ok', settledMs: saidMs + 2 }
}

const BROKEN: { readonly [what: string]: readonly [RegExp, (sound: ReturnType<typeof soundHistory>) => void] } = {
  'a message that is neither done nor dead': [
    /every message is done or dead/,
    ({ group }) => void group.words.splice(2, 1),
  ],
  'a request of a member without an answer': [
    /every promise settles/,
    ({ group }) => void (group.words[1]!.outcome = 'pending'),
  ],
  'a message that was done twice': [
    /a message is done once/,
    ({ group }) => void group.words.push(word(1, 'done', 61)),
  ],
  'a delivery of a message that was done': [
    /done is final/,
    ({ group }) => void group.dispatches.push(dispatch(1, 2, 90)),
  ],
  'a failure that was forgotten': [
    /attempts are right/,
    ({ group }) => void (group.dispatches[2] = dispatch(1, 1, 50)),
  ],
  'one attempt too many': [/attempts are right/, ({ group }) => void group.dispatches.push(dispatch(2, 4, 99))],
  'a missing result': [/transactions are whole/, ({ history }) => void history.readBack.splice(3, 1)],
  'a result of a refused transaction': [
    /transactions are whole/,
    ({ group }) => void (group.words[0]!.outcome = 'fail'),
  ],
  'a dead message without a dead letter': [/one dead letter/, ({ history }) => void history.readBack.pop()],
  'a dead letter that the group does not know': [/one dead letter/, ({ group }) => void (group.dead = [])],
  'a message that is dead too early': [
    /attempts are right/,
    ({ history }) => void (history.readBack[4] = { ...history.readBack[4]!, value: letterValue('g', '2', '2') }),
  ],
  'a message that is taken from a reachable member': [
    /members keep their work/,
    ({ group }) => void group.losses.push({ member: 'm', offset: 1, silenceMs: 100 }),
  ],
  'a message that overtakes another with the same key': [
    /order by key/,
    ({ group }) => void (group.dispatches[1] = dispatch(1, 1, 15)),
  ],
}

describe('the checker of groups', () => {
  const invariantsOf = ({ history, group }: ReturnType<typeof soundHistory>) => {
    const found: string[] = []
    checkGroups(history, [group], (invariant) => found.push(invariant))
    return found
  }

  it('finds nothing in a correct history', () => {
    expect(invariantsOf(soundHistory())).toEqual([])
  })

  it.each(Object.entries(BROKEN))('finds %s', (_, [invariant, breakIt]) => {
    const sound = soundHistory()
    breakIt(sound)
    expect(invariantsOf(sound)).toContainEqual(expect.stringMatching(invariant))
  })

  it.each([
    ['accepts', 1_200, []],
    ['finds', 1_000, ['a message is done once']],
  ])('%s a second end by a member that stood still for %i ms before it answered', (_, stillMs, expected) => {
    const sound = soundHistory()
    const saidMs = 30 + stillMs
    sound.group.dispatches.push({ ...dispatch(1, 1, 30), member: 'still' })
    sound.group.words.push({ ...word(1, 'done', saidMs), member: 'still', heardMs: 25 })
    expect(invariantsOf(sound)).toEqual(expected)
  })

  it('finds an expiring message that is gone after a member has failed on it, but accepts one that no member had', () => {
    const group = new GroupHistory({ ...PLAN, isHurried: true })
    group.words.push(word(1, 'retry', 40), word(2, 'retry', 40), word(3, 'retry', 40), word(1, 'done', 60))
    group.dead = [{ offset: 2, letterOffset: 9 }]
    const found: string[] = []
    checkGroups(new History(), [group], (_, detail) => found.push(detail))
    expect(found).toEqual([expect.stringContaining('offset 3')])
  })
})

describe('with tenants', () => {
  /** Two messages of one tenant, which a policy has removed. The second is dispatched at `secondMs`. */
  function brokenBy(secondMs: number, change: (group: GroupHistory) => unknown = () => {}): string[] {
    const settings = { ...PLAN.settings, orderBy: 'none', tenants: { by: 'key', inWorkMax: 1 } } as const
    const group = new GroupHistory({ ...PLAN, settings })
    for (const offset of [0, 1] as Offset[])
      group.messages.set(offset, { offset, topic: 'w/a', value: tenantValue('g', offset, 'acme') })
    group.dispatches.push(dispatch(0, 1, 10), dispatch(1, 1, secondMs))
    group.words.push(word(0, 'done', 20), word(1, 'done', 40))
    change(group)
    const broken: string[] = []
    checkGroups(new History(), [group], (invariant) => broken.push(invariant))
    return broken
  }

  it('finds a tenant above its limit', () => {
    expect(brokenBy(30)).toEqual([])
    expect(brokenBy(15)).toEqual(['a tenant keeps its limit'])
  })

  it('finds a delivery to a paused tenant', () => {
    const pause = ({ pauses }: GroupHistory) => pauses.push({ tenant: 'acme', fromMs: 25, toMs: 35 })
    expect(brokenBy(30, pause)).toEqual(['a paused tenant gets nothing'])
  })

  it('finds a message that is gone and was never done', () => {
    expect(brokenBy(30, ({ words }) => words.pop())).toEqual(['every message is done or dead'])
  })
})
