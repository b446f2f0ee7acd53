import { afterAll, beforeAll } from 'vitest'
import { BrokerProcess, type BrokerProcessOptions } from './broker-process.js'

/** One broker for all tests of a file. It starts before the first test, and ends after the last. */
export function sharedBroker(options: BrokerProcessOptions = {}): BrokerProcess {
  const broker = BrokerProcess.prepare(options)
  beforeAll(() => broker.restart())
  afterAll(() => broker[Symbol.asyncDispose]())
  return broker
}
