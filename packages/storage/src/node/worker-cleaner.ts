import { Worker } from 'node:worker_threads'
import { GomqError } from '@gomq/protocol'
import { type CleanableLog, type Cleaner, type CleanerOptions, LogCleaner } from '../cleaning/cleaner.js'
import type { CleaningWork } from '../cleaning/cleaning-work.js'
import type { CleaningRules } from '../cleaning/rules.js'
import type { Fence } from '../file-system.js'
import { CLEANING_PAUSE_MS, COMPACTION_KEY_BYTES_DEFAULT, SEGMENT_BYTES_DEFAULT } from '../limits.js'
import { type CleaningAnswer, type CleaningCall, type CleaningThreadData, errorFrom } from './cleaning-messages.js'
import { PRIVATE_MODE } from './node-file-system.js'

/** Options of a cleaner that has its own thread. */
export interface WorkerCleanerOptions
  extends Pick<CleanerOptions, 'segmentBytes' | 'keyBytesMax' | 'digestCacheBytes'> {
  /** Pause of the thread after each read of 256 KiB, in ms, 0 or more; 2 by default, which limits it to 130 MB/s. */
  readonly pauseMs?: number
  /** Permissions of new files; by default those of `nodeFileSystem`. */
  readonly fileMode?: number
}

/** A {@link Cleaner} that must be closed when it is no longer needed. */
export interface WorkerCleaner extends Cleaner {
  /**
   * Ends the thread, even in the middle of its work. Running and later calls reject with CLOSED. The log stays intact,
   * but files that the log does not know about may remain. So close the log too, before another cleaner works on it:
   * the next start uses or removes these files. Calling `close` again returns the same promise.
   */
  close(): Promise<void>
}

/**
 * Creates a cleaner for logs on the real disk. It reads and writes segments in a thread of its own, which starts with
 * the first call and keeps the process alive only while it works. Errors are those of {@link Cleaner}. If an error ends
 * the thread, for example because it is out of memory, the running call rejects with INTERNAL, and the next call starts
 * a new thread.
 */
export function createWorkerCleaner(options: WorkerCleanerOptions = {}): WorkerCleaner {
  return new ThreadCleaner(options)
}

class ThreadCleaner implements WorkerCleaner {
  readonly #data: Omit<CleaningThreadData, 'fence'>
  readonly #segmentBytes: number
  #current:
    | { readonly fence: Fence | undefined; readonly thread: CleaningThread; readonly cleaner: LogCleaner }
    | undefined
  #closing: Promise<void> | undefined

  constructor({ segmentBytes, keyBytesMax, digestCacheBytes, pauseMs, fileMode }: WorkerCleanerOptions) {
    this.#segmentBytes = segmentBytes ?? SEGMENT_BYTES_DEFAULT
    this.#data = {
      keyBytesMax: keyBytesMax ?? COMPACTION_KEY_BYTES_DEFAULT,
      digestCacheBytes,
      pauseMs: pauseMs ?? CLEANING_PAUSE_MS,
      fileMode: fileMode ?? PRIVATE_MODE,
    }
  }

  survey(...[log, rules]: Parameters<Cleaner['survey']>): ReturnType<Cleaner['survey']> {
    return this.#run(log, (cleaner) => cleaner.survey(log, rules))
  }

  clean(...[log, rules, budgetBytes]: Parameters<Cleaner['clean']>): ReturnType<Cleaner['clean']> {
    return this.#run(log, (cleaner) => cleaner.clean(log, rules, budgetBytes))
  }

  hasRemoved(log: CleanableLog, rules: CleaningRules): Promise<boolean> {
    return this.#run(log, (cleaner) => cleaner.hasRemoved(log, rules))
  }

  close(): Promise<void> {
    this.#closing ??= this.#current?.thread.end(closed()) ?? Promise.resolve()
    return this.#closing
  }

  async #run<T>({ fence }: CleanableLog, work: (cleaner: LogCleaner) => Promise<T>): Promise<T> {
    if (this.#closing !== undefined) throw closed()
    // The thread's fence and cached segment data belong to one lock owner. Another owner needs a new thread and a new
    // `LogCleaner`.
    const isOfThisOwner = this.#current?.fence?.staging === fence?.staging
    if (this.#current !== undefined && !isOfThisOwner) await this.#current.thread.end(closed())
    if (this.#current === undefined || this.#current.thread.hasEnded) {
      const thread = new CleaningThread({ ...this.#data, fence })
      this.#current = { fence, thread, cleaner: new LogCleaner(thread.work, this.#segmentBytes) }
    }
    return work(this.#current.cleaner)
  }
}

/** A thread, and the calls that wait for its answers. */
class CleaningThread {
  readonly #worker: Worker
  readonly #waiting = new Map<
    number,
    { readonly resolve: (result: unknown) => void; readonly reject: (error: Error) => void }
  >()
  #lastId = 0
  #ended: Error | undefined
  /** Calls {@link CleaningWork} in the thread. */
  readonly work: CleaningWork

  constructor(workerData: CleaningThreadData) {
    // In tests this file runs from its TypeScript source, which a thread cannot do. The thread then runs the built
    // files, without Node's options (`execArgv`), which would resolve imports to the sources.
    const isSource = import.meta.url.endsWith('.ts')
    const file = new URL(isSource ? '../../dist/node/cleaning-thread.js' : './cleaning-thread.js', import.meta.url)
    this.#worker = new Worker(file, isSource ? { workerData, execArgv: [] } : { workerData })
    this.#worker.unref()
    this.#worker.on('message', (answer: CleaningAnswer) => this.#handleAnswer(answer))
    this.#worker.on('error', (cause) => this.#handleEnd(lost(`: ${String(cause)}`, cause)))
    this.#worker.on('exit', (code) => this.#handleEnd(lost(` with code ${code}`)))
    const call =
      <Method extends keyof CleaningWork>(method: Method) =>
      (...[argument]: Parameters<CleaningWork[Method]>) =>
        this.#call(method, argument) as ReturnType<CleaningWork[Method]>
    this.work = {
      begin: call('begin'),
      addOpen: call('addOpen'),
      survey: call('survey'),
      hasRemoved: call('hasRemoved'),
      forget: call('forget'),
      findErasedKeys: call('findErasedKeys'),
      plan: call('plan'),
      rewrite: call('rewrite'),
      beginCompaction: call('beginCompaction'),
      examine: call('examine'),
      compact: call('compact'),
      endCompaction: call('endCompaction'),
      compacted: call('compacted'),
      damages: call('damages'),
      discard: call('discard'),
    }
  }

  get hasEnded(): boolean {
    return this.#ended !== undefined
  }

  async end(error: Error): Promise<void> {
    this.#handleEnd(error)
    await this.#worker.terminate()
  }

  #call(method: keyof CleaningWork, argument: unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#ended !== undefined) {
        reject(this.#ended)
        return
      }
      const id = ++this.#lastId
      if (this.#waiting.size === 0) this.#worker.ref()
      this.#waiting.set(id, { resolve, reject })
      this.#worker.postMessage({ id, method, argument } satisfies CleaningCall)
    })
  }

  #handleAnswer(answer: CleaningAnswer): void {
    const waiting = this.#waiting.get(answer.id)
    this.#waiting.delete(answer.id)
    if (this.#waiting.size === 0) this.#worker.unref()
    if ('error' in answer) waiting?.reject(errorFrom(answer.error))
    else waiting?.resolve(answer.result)
  }

  #handleEnd(error: Error): void {
    this.#ended ??= error
    for (const { reject } of this.#waiting.values()) reject(this.#ended)
    this.#waiting.clear()
  }
}

function lost(how: string, cause?: unknown): GomqError {
  return new GomqError('INTERNAL', `the thread of the cleaner ended${how}; the next turn starts another`, { cause })
}

function closed(): GomqError {
  return new GomqError('CLOSED', 'the cleaner is closed')
}
