import { expect, test } from 'vitest'
import { byInterface, overBounds } from '../../src/report/feature-summary.js'

const row = (through: string, ratio: number, pauseMs: number, tooHigh = '') => ({
  ...{ scenario: 'backlog', work: 'add', through, size: 100 },
  ...{ ratio, 'pause ms': pauseMs, 'too high': tooHigh },
})
const ROWS = [row('HTTP', 9, 4), row('MQTT', 2, 1), row('HTTP', 3, 70, 'pause')]

test('an interface shows the worst ratio and the worst pause of its features, whichever has them', () => {
  expect(byInterface(ROWS)).toEqual([
    { through: 'HTTP', features: '2', 'highest ratio': 9, 'longest pause ms': 70 },
    { through: 'MQTT', features: '1', 'highest ratio': 2, 'longest pause ms': 1 },
  ])
})

test('only the features that pass a bound are listed', () => {
  expect(overBounds(ROWS)).toEqual([{ feature: 'backlog: add (HTTP)', size: 100, ratio: 3, 'pause ms': 70 }])
})
