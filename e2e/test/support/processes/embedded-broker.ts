import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type EmbeddedBroker, startBroker } from '@gomq/broker/node'
import { onTestFinished } from 'vitest'

/**
 * Starts a broker with HTTP in the process of the test, on free loopback ports. When the test ends, it stops and its
 * data is removed.
 */
export async function embeddedBroker(options: Readonly<Record<string, string>> = {}): Promise<EmbeddedBroker> {
  const dataDir = await mkdtemp(join(tmpdir(), 'gomq-'))
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }))
  const { tcp = '127.0.0.1:0', ...others } = options
  const broker = await startBroker({
    dataDir,
    tcp,
    http: '127.0.0.1:0',
    options: { 'log-level': 'silent', ...others },
  })
  onTestFinished(() => broker.stop())
  return broker
}

/** The port of a URL. */
export function portOf(url: string): number {
  return Number(/:(\d+)$/.exec(url)![1])
}
