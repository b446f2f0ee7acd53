import { GomqError } from '@gomq/protocol'
import { Archiver } from '@gomq/storage/archive'
import { openStore } from '@gomq/storage/node'
import type { ArchiveOf } from '../broker-options.js'
import type { Configuration } from './configuration/configuration.js'

/**
 * Prepares the archive at an address, without a request. This file is loaded only with `--archive`.
 * @throws GomqError CONFIG_INVALID  the address is neither a bucket nor a folder
 */
export async function archiveAt(address: string, configuration: Configuration): Promise<ArchiveOf> {
  const store = await openStore(address).catch((cause) => {
    throw cause instanceof GomqError ? new GomqError('CONFIG_INVALID', `--archive: ${cause.message}`) : cause
  })
  const { archiveIntervalMs: intervalMs, archiveKeep: keepMs } = configuration
  return (parts) => new Archiver({ ...parts, store, intervalMs, keepMs })
}
