import { pino } from 'pino'
import { expect, test } from 'vitest'
import { type Broker, refusalsOf } from '../../../src/broker.js'
import { RefusalCounts } from '../../../src/measuring/refusal-counts.js'
import { refusalRecorder } from '../../../src/node/sockets/refusal-recorder.js'

test('a follower counts every refusal, and a flood of failed handshakes does not hide a limit in its log', () => {
  const follower = { refusals: new RefusalCounts() } as Broker
  const lines: string[] = []
  const record = refusalRecorder(follower, pino({}, { write: (line) => void lines.push(line) }))
  for (let i = 0; i < 1000; i++) record('192.0.2.7:1', { code: 'PROTOCOL_ERROR', message: 'a TLS handshake failed' })
  record('192.0.2.7:2', { code: 'LIMIT_EXCEEDED', message: 'raise --connections-max' })
  expect(Object.fromEntries(refusalsOf(follower))).toEqual({ PROTOCOL_ERROR: 1000, LIMIT_EXCEEDED: 1 })
  expect(lines.length).toBeLessThan(1000)
  expect(lines.at(-1)).toContain('--connections-max')
})
