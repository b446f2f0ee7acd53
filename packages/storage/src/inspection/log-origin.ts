import { type Crc32, GomqError } from '@gomq/protocol'
import { readCheckpoint } from '../checkpoint.js'
import type { FileSystem } from '../file-system.js'
import { readReplicaRecord } from '../replication/replica-record.js'
import { readManifest } from './backup-manifest.js'

/**
 * The ids by which the log of a data directory or a backup is known: those of its directories, of its cluster, and of
 * its oldest and newest run. A missing or damaged file gives none, so that a damaged log can still be exported.
 */
export async function readLogOrigin(fs: FileSystem, directory: string, crc32: Crc32): Promise<string[]> {
  const checkpoint = await readCheckpoint(fs, directory, crc32).catch(ignoreDamage)
  const manifest = await readManifest(fs, directory, crc32).catch(ignoreDamage)
  const replica = await readReplicaRecord(fs, directory, crc32).catch(ignoreDamage)
  const { storeId, runs = [] } = checkpoint ?? {}
  const cluster = replica?.clusterUuid ?? manifest?.clusterUuid
  const ids = [storeId, manifest?.storeId, cluster, runs[0]?.id, runs.at(-1)?.id]
  return [...new Set(ids.flatMap((id) => id || []))]
}

function ignoreDamage(error: unknown): undefined {
  if (!(error instanceof GomqError)) throw error
}
