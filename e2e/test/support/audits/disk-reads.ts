import { type FileHandle, open } from 'node:fs/promises'

/** Reads of files. */
export interface DiskReads {
  count: number
  /** The longest chain of reads in which each began after the one before it had ended. */
  inSequence: number
  bytes: number
}

/** Counts the reads of all brokers in this process until `work` has ended. */
export async function diskReadsOf(work: () => Promise<unknown>): Promise<DiskReads> {
  const file = await open(new URL(import.meta.url))
  const handles: { read(...args: unknown[]): ReturnType<FileHandle['read']> } = Object.getPrototypeOf(file)
  await file.close()
  const { read } = handles
  const reads = { count: 0, inSequence: 0, bytes: 0 }
  handles.read = async function (...args) {
    const place = reads.inSequence + 1
    const result = await read.apply(this, args)
    reads.count++
    reads.inSequence = Math.max(reads.inSequence, place)
    reads.bytes += result.bytesRead
    return result
  }
  try {
    await work()
    return { ...reads }
  } finally {
    handles.read = read
  }
}
