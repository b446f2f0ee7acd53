import { afterAll, beforeAll } from 'vitest'
import { BrokerProcess } from './broker-process.js'

/** One broker for all tests of a file. It starts before the first test, and ends after the last. */
export function sharedBroker(): BrokerProcess {
  const broker = BrokerProcess.prepare({})
  beforeAll(() => broker.restart())
  afterAll(() => broker[Symbol.asyncDispose]())
  return broker
}
