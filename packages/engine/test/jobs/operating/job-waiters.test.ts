import type { JobrespPacket } from '@gomq/protocol'
import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { JOB_CHECK_MS } from '../../../src/limits.js'
import { countWithin, TABLES } from '../../../src/state/tables.js'
import { JobBench, textOf } from '../../support/job-bench.js'
import { team, teamBench } from '../../support/team-bench.js'

const [SHOP, HR] = [1, 2]

test('the user with most waits is refused at the limit, another one still waits, and ended waits give capacity', () => {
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
  for (const id of [bench.sendAsk(SHOP, 'status', { waitMs: 1 }, SHOP), bench.sendAsk(SHOP, 'result', {}, SHOP)])
    expect(textOf(bench.answerTo(id, SHOP))).toBe('LIMIT_EXCEEDED')
  bench.pass(1000)
  expect(bench.take(SHOP).filter(({ type }) => type === PacketType.JOBRESP)).toHaveLength(countMax)
  fill()
})

test('each caller of one job waits for its own time, and a watcher hears of each start and progress', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1 })
  const [brief, patient] = [1_000, 5_000].map((waitMs) => bench.sendAsk(1, 'result', { waitMs }))
  bench.pass(1_000)
  expect([brief, patient].map((id) => textOf(bench.answerTo(id!)))).toEqual(['queued', undefined])
  const watch = (change: () => void) => {
    const { jobs } = bench.answerTo(bench.sendAsk(1, 'status')) as JobrespPacket
    const id = bench.sendAsk(1, 'status', { seen: jobs[0]!.version, waitMs: 5_000 })
    bench.pass(2 * JOB_CHECK_MS)
    expect(bench.answerTo(id)).toBeUndefined()
    expect(bench.engine.nextDeadlineMs()).toBeLessThanOrEqual(bench.nowMs + JOB_CHECK_MS)
    change()
    bench.pass(JOB_CHECK_MS)
    return textOf(bench.answerTo(id))
  }
  const [job] = bench.takeHanded(1)
  expect(watch(() => bench.sendBegin(1, [job!]))).toBe('inWork')
  for (const text of ['half', 'most']) expect(watch(() => bench.sendProgress(1, job!, text))).toBe(`inWork: ${text}`)
  bench.sendDone(1, job!, 'all')
  expect(textOf(bench.answerTo(patient!))).toBe('done: all')
})
