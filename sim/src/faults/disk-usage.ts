import type { SimDisk } from '@gomq/storage/testing'

/** The size of all files on a disk. */
export function usedBytesOf(disk: SimDisk): number {
  // A disk counts its bytes only while it has a size.
  const { bytesMax } = disk.faults
  disk.faults.bytesMax = Number.MAX_SAFE_INTEGER
  const usedBytes = Number.MAX_SAFE_INTEGER - disk.freeBytes()
  disk.faults.bytesMax = bytesMax
  return usedBytes
}
