import { parentPort, workerData } from 'node:worker_threads'
import { crc32, deflate, inflate } from '@gomq/protocol/node'
import { type CleaningWork, LocalCleaningWork } from '../cleaning/cleaning-work.js'
import { type CleaningAnswer, type CleaningCall, type CleaningThreadData, plainError } from './cleaning-messages.js'
import { nodeFileSystem } from './node-file-system.js'

// The thread that `createWorkerCleaner` starts. It executes one call at a time.
const { fence, keyBytesMax, digestCacheBytes, pauseMs, fileMode } = workerData as CleaningThreadData
const pause = () => new Promise<void>((resolve) => setTimeout(resolve, pauseMs))
const fs = nodeFileSystem(undefined, fence === undefined ? [] : [fence], fileMode)
const work = new LocalCleaningWork({ fs, crc32, inflate, deflate, pause }, keyBytesMax, digestCacheBytes)

parentPort!.on('message', ({ id, method, argument }: CleaningCall) => {
  const run = work[method] as (argument: unknown) => ReturnType<CleaningWork[typeof method]>
  run.call(work, argument).then(
    (result) => parentPort!.postMessage({ id, result } satisfies CleaningAnswer),
    (error) => parentPort!.postMessage({ id, error: plainError(error) } satisfies CleaningAnswer),
  )
})
