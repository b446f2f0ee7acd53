import { batchBytesOf, bodyCrc, bodyCrcOf, type Crc32, HEADER_BYTES, isHeaderIntact } from '@gomq/protocol'

/** A file that can be viewed from any position on. `FileWindow` and `ScanWindow` are such views. */
export interface FileView {
  readonly fileBytes: number
  /** Returns the bytes from `at` on: at least `bytesMin`, unless the file ends earlier. */
  view(at: number, bytesMin: number): Promise<Uint8Array>
}

/** Reads the intact batch at a position, whatever its offset. Returns undefined if there is none. */
export async function intactBatchAt(file: FileView, at: number, crc32: Crc32): Promise<Uint8Array | undefined> {
  let bytes = await file.view(at, HEADER_BYTES)
  // The length may only be trusted if the header is intact, because it decides how much memory is allocated.
  if (!isHeaderIntact(bytes, crc32)) return undefined
  const batchBytes = batchBytesOf(bytes)
  if (batchBytes > file.fileBytes - at) return undefined
  // Most batches were read together with their header, so they need no second read.
  if (batchBytes > bytes.byteLength) bytes = await file.view(at, batchBytes)
  const batch = bytes.subarray(0, batchBytes)
  return bodyCrc(batch, crc32) === bodyCrcOf(batch) ? batch : undefined
}
