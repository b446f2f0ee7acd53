import { expect, test } from 'vitest'
import { ProgressReports } from '../../../src/session/groups/progress-reports.js'

test('progress is sent ten times a second at most, with the last value, again after a rejoin, and not for a lost job', () => {
  const reports = new ProgressReports()
  const message = { offset: 3, isSettled: false, lostBy: undefined as unknown }
  const take = (nowMs: number) => reports.take(nowMs).map(({ value }) => value[0])
  const sent = []
  for (let nowMs = 0; nowMs <= 250; nowMs++) {
    reports.set(message, Uint8Array.of(nowMs), nowMs)
    sent.push(...take(nowMs))
  }
  expect([sent, take(300), take(400)]).toEqual([[0, 100, 200], [250], []])
  reports.handleJoined()
  expect(take(500)).toEqual([250])
  reports.set(message, Uint8Array.of(1), 600)
  message.lostBy = new Error('lost')
  expect([take(600), reports.isEmpty]).toEqual([[], true])
})

test('a handler that blocks the event loop is noticed by the progress that it could not send', () => {
  const reports = new ProgressReports()
  const message = { offset: 3, isSettled: false, lostBy: undefined }
  expect([0, 50, 100].map((nowMs) => reports.set(message, Uint8Array.of(1), nowMs))).toEqual([false, false, true])
})
