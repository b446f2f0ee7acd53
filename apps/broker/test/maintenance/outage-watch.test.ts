import type { Outage } from '@gomq/cluster'
import { expect, test } from 'vitest'
import { OutageWatch } from '../../src/maintenance/outage-watch.js'
import { ManualScheduler } from '../harness/manual-scheduler.js'

const WAITING: Outage = { publishes: 'waiting', reason: 'b2 is down' }
const behind = (seconds: number): Outage => ({ publishes: 'waiting', reason: `b3 is ${seconds} s behind` })

test('each reason and the end of an outage are logged once each, but not an election', () => {
  const scheduler = new ManualScheduler()
  const lines: unknown[] = []
  const note = (fields: object, message: string) => void lines.push([message, fields])
  let outage: Outage | undefined
  const brokerLog = { debug: note, info: note, warn: note, error: note }
  const watch = new OutageWatch({ scheduler, brokerLog, outage: () => outage })
  watch.start()
  const look = (now: Outage | undefined) => {
    outage = now
    scheduler.advance(1_000)
  }
  for (const now of [undefined, WAITING, undefined, { publishes: 'refused', reason: 'no room' } as const]) look(now)
  expect(lines).toEqual([])
  for (const now of [WAITING, WAITING, WAITING, behind(7), behind(6), WAITING, undefined, undefined]) look(now)
  expect(lines).toEqual([
    ['no publish is stored: publishers wait until the outage is over', { reason: 'b2 is down' }],
    ['no publish is stored: publishers wait until the outage is over', { reason: 'b3 is 7 s behind' }],
    ['publishes are stored again: the outage is over', { lastedMs: 6_000 }],
  ])
  watch.stop()
  look(WAITING)
  look(WAITING)
  expect(lines).toHaveLength(3)
})
