import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { countWithin, TABLES } from '../../src/memory/tables.js'
import { textOf } from '../support/job-bench.js'
import { team, teamBench } from '../support/team-bench.js'

const [SHOP, HR] = [1, 2]

test('the user with most waits is refused at the limit, another one still waits, and ended waits give room', () => {
  const budgetBytes = 1024 * 1024
  const countMax = countWithin(TABLES.waits, budgetBytes)
  const bench = teamBench({ shop: team('shop'), hr: team('hr') }, { budgetBytes })
  bench.answerTo(bench.sendAdd([{ number: SHOP, topic: 'shop/a' }], SHOP), SHOP)
  bench.answerTo(bench.sendAdd([{ number: HR, topic: 'hr/a' }], HR), HR)
  const wait = (id: number) => bench.answerTo(bench.sendAsk(id, 'result', { waitMs: 1000 }, id), id)
  const fill = () => {
    for (let i = 0; i < countMax; i++) expect(wait(SHOP)).toBeUndefined()
    const message = expect.stringMatching(`${countMax} is the limit; ${countMax} are of this user.*--job-waits-max`)
    expect(wait(SHOP)).toMatchObject({ code: 'LIMIT_EXCEEDED', message })
  }
  fill()
  expect(wait(HR)).toBeUndefined()
  expect(textOf(bench.answerTo(bench.sendAsk(SHOP, 'status', {}, SHOP), SHOP))).toBe('queued')
  bench.pass(1000)
  expect(bench.take(SHOP).filter(({ type }) => type === PacketType.JOBRESP)).toHaveLength(countMax)
  fill()
})
