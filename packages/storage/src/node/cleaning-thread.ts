import { getHeapStatistics } from 'node:v8'
import { parentPort, workerData } from 'node:worker_threads'
import { crc32, deflate, inflate } from '@gomq/protocol/node'
import { type CleaningWork, LocalCleaningWork } from '../cleaning/cleaning-work.js'
import { CLEANER_GARBAGE_BYTES_MAX } from '../limits.js'
import { type CleaningAnswer, type CleaningCall, type CleaningThreadData, plainError } from './cleaning-messages.js'
import { nodeFileSystem } from './node-file-system.js'

// The thread that `createWorkerCleaner` starts. It executes one call at a time.
const { fence, keyBytesMax, digestCacheBytes, pauseMs, fileMode } = workerData as CleaningThreadData
const fs = nodeFileSystem(undefined, fence === undefined ? [] : [fence], fileMode)
const work = new LocalCleaningWork({ fs, crc32, inflate, deflate, pause }, keyBytesMax, digestCacheBytes)
/** The least that the thread has used since its last collection. V8 reports freed buffers only later. */
let liveBytes = Number.POSITIVE_INFINITY

parentPort!.on('message', ({ id, method, argument }: CleaningCall) => {
  collectGarbage()
  const run = work[method] as (argument: unknown) => ReturnType<CleaningWork[typeof method]>
  run.call(work, argument).then(
    (result) => parentPort!.postMessage({ id, result } satisfies CleaningAnswer),
    (error) => parentPort!.postMessage({ id, error: plainError(error) } satisfies CleaningAnswer),
  )
})

function pause(): Promise<void> {
  collectGarbage()
  return new Promise((resolve) => setTimeout(resolve, pauseMs))
}

/**
 * This thread makes many buffers and few objects, so V8 by itself lets tens of MiB pile up. A broker with little memory
 * has the flag `--expose-gc`.
 */
function collectGarbage(): void {
  if (globalThis.gc === undefined) return
  const { used_heap_size, external_memory } = getHeapStatistics()
  const usedBytes = used_heap_size + external_memory
  liveBytes = Math.min(liveBytes, usedBytes)
  if (usedBytes - liveBytes < CLEANER_GARBAGE_BYTES_MAX) return
  globalThis.gc()
  liveBytes = Number.POSITIVE_INFINITY
}
