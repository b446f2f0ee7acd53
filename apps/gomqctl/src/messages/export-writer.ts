import { isOfQueue, publishedTopicOf } from '@gomq/protocol/internal'
import { Exit, ExitCode } from '../output/exit.js'
import type { Notes } from '../output/notes.js'
import { Output } from '../output/output.js'
import { messagesText } from '../output/units.js'
import { exportedMessage } from './exported-message.js'
import type { StoredRecord, UnreadableRecord } from './stored-records.js'

/** Writes the messages of an export to standard output, and counts them and what could not be read. */
export class ExportWriter {
  /** False when the reader has closed standard output. */
  hasReader = true
  readonly #notes: Notes
  readonly #output = new Output(process.stdout, () => (this.hasReader = false))
  #count = 0
  #delayedCount = 0
  #hasMetQueue = false
  #isComplete = true

  constructor(notes: Notes) {
    this.#notes = notes
  }

  /** Tells of messages that the export lacks. */
  warn(text: string): void {
    this.#isComplete = false
    this.#notes.warn(text)
  }

  /**
   * @param dueMs  set for a delayed message
   * @returns a promise if the caller must wait before it writes more
   */
  write(batch: Uint8Array, record: StoredRecord | UnreadableRecord, dueMs?: number): Promise<void> | void {
    // An import could not publish it: only its queue adds a job.
    if (isOfQueue(publishedTopicOf(batch))) return void (this.#hasMetQueue = true)
    if ('reason' in record) return this.warn(`the record at offset ${record.offset} cannot be read: ${record.reason}`)
    this.#count++
    if (dueMs !== undefined) this.#delayedCount++
    return this.#output.write(Buffer.from(`${JSON.stringify(exportedMessage(batch, record, dueMs))}\n`))
  }

  async flush(): Promise<void> {
    await this.#output.flush()
  }

  /** Reports the count. Exits with code 65 if the export lacks messages. */
  report(): void {
    const delayed = this.#delayedCount > 0 ? `, ${this.#delayedCount} of them delayed` : ''
    this.#notes.report(`${messagesText(this.#count)} exported${delayed}`)
    if (this.#hasMetQueue) this.#notes.report("the jobs of queues are left out; 'gomqctl log backup' keeps them")
    if (!this.#isComplete) throw new Exit(ExitCode.DATA)
  }
}
