import { GomqError, validateTopicName } from '@gomq/protocol'
import { hostileText, SeededRandom } from '@gomq/protocol/testing'
import { seedsOf } from '@gomq/test-support/seeds'
import type { FastifyInstance } from 'fastify'
import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'
import { createHttpServer } from '../../../../src/node/http/http-server.js'
import { startBroker } from '../../../harness/broker-process.js'

const REQUESTS = process.env['GOMQ_LONG'] === '1' ? 1_000_000 : 3_000
const [SEED] = seedsOf(Math.floor(Math.random() * 2 ** 31))

/** The error code from the protocol's own check, or undefined if it passes. */
function codeOf(check: () => void): string | undefined {
  try {
    check()
    return undefined
  } catch (error) {
    if (error instanceof GomqError) return error.code
    throw error
  }
}

async function start(): Promise<FastifyInstance> {
  const { broker } = await startBroker()
  const server = createHttpServer({ broker, messageBytesMax: 1024, httpHosts: [], log: pino({ level: 'silent' }) })
  onTestFinished(() => server.close())
  await server.ready()
  return server
}

test(`HTTP and the native protocol accept the same topic names (seed ${SEED})`, async () => {
  const server = await start()
  const random = new SeededRandom(SEED)
  const ask = async (topic: string): Promise<void> => {
    const expected = codeOf(() => validateTopicName(topic)) ?? (topic.startsWith('$') ? 'NOT_AUTHORIZED' : undefined)
    const payload = JSON.stringify({ topic, body: '', qos: 0 })
    const headers = { 'content-type': 'application/json', host: 'localhost' }
    const answer = await server.inject({ method: 'POST', url: '/pub', payload, headers })
    const code = answer.statusCode === 202 ? undefined : (answer.json() as { code: string }).code
    if (code !== expected)
      expect({ topic: JSON.stringify(topic), code }).toEqual({ topic: JSON.stringify(topic), code: expected })
  }
  for (let i = 0; i < REQUESTS; i++) await ask(hostileText(random))
})
