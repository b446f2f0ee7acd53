import { cpSync, rmSync } from 'node:fs'
import { expect } from 'vitest'
import { gomqctl } from '../clients/gomqctl.js'
import type { BrokerProcess } from '../processes/broker-process.js'

/** The options of a broker that keeps an archive in this folder. */
export function archiveArgs(folder: string): string[] {
  return ['--archive', folder, '--archive-interval-ms', '20']
}

/** Waits until the archive has all that was acknowledged. @returns the id of the log, and a time in it */
export async function archivedMoment(broker: BrokerProcess): Promise<{ logId: string; to: string }> {
  const status = async () => JSON.parse((await gomqctl(broker, ['archive', '--json'])).stdout || '{}')
  const nowMs = Date.now() + 1
  await expect.poll(async () => (await status()).archivedAt ?? 0).toBeGreaterThan(nowMs)
  return { logId: (await status()).logId, to: new Date(nowMs).toISOString() }
}

/** Replaces the data of a stopped broker by its archive at an earlier moment, as if later uploads were lost. */
export async function restoreTo(
  broker: BrokerProcess,
  archive: string,
  { logId, to }: { logId: string; to: string },
): Promise<void> {
  const restored = `${broker.dataDirectory}-restored`
  const { code, stderr } = await gomqctl(broker, ['log', 'restore', archive, restored, '--log', logId, '--to', to])
  expect(code, stderr).toBe(0)
  rmSync(broker.dataDirectory, { recursive: true })
  cpSync(restored, broker.dataDirectory, { recursive: true })
  rmSync(restored, { recursive: true })
}
