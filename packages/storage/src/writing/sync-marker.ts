import { type FileSystem, readFile } from '../file-system.js'

/**
 * Name of a marker file. It exists if a sync of the active segment may have failed, so that the page cache may have
 * bytes that are not on disk.
 */
export const SYNC_FAILED_MARKER = 'sync-failed'

/** Whether the last use of the directory may have ended with a failed sync. */
export async function hasSyncMarker(fs: FileSystem, directory: string): Promise<boolean> {
  return (await readFile(fs, `${directory}/${SYNC_FAILED_MARKER}`)) !== undefined
}

/** Creates the marker and syncs the directory, so that it survives a crash. Calling it again changes nothing. */
export async function putSyncMarker(fs: FileSystem, directory: string): Promise<void> {
  const marker = await fs.open(`${directory}/${SYNC_FAILED_MARKER}`, 'create')
  await marker.close()
  await fs.syncDirectory(directory)
}

/** Removes the marker. Call it only when all written bytes are on disk. */
export async function removeSyncMarker(fs: FileSystem, directory: string): Promise<void> {
  await fs.remove(`${directory}/${SYNC_FAILED_MARKER}`)
  await fs.syncDirectory(directory)
}
