import { cpSync, rmSync } from 'node:fs'
import type { BrokerProcess } from '../processes/broker-process.js'

/**
 * Copies a broker's data directory as it is at one moment. The broker continues afterwards.
 * @param isRunning  if true, pauses the broker for the copy, like a volume snapshot; otherwise kills and restarts it
 * @returns the folder of the copy, for {@link requeue}
 */
export async function copyOf(broker: BrokerProcess, isRunning: boolean): Promise<string> {
  const copy = `${broker.dataDirectory}-copy`
  if (isRunning) process.kill(broker.pid, 'SIGSTOP')
  else await broker.kill()
  cpSync(broker.dataDirectory, copy, { recursive: true })
  if (isRunning) process.kill(broker.pid, 'SIGCONT')
  else await broker.restart()
  return copy
}

/** Replaces the data directory of a stopped broker by a copy, and removes the copy. */
export function requeue(copy: string, broker: BrokerProcess): void {
  rmSync(broker.dataDirectory, { recursive: true })
  cpSync(copy, broker.dataDirectory, { recursive: true })
  rmSync(copy, { recursive: true })
}
