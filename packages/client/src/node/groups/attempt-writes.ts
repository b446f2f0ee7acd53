import { type ErrorCode, GomqError, type JobUpdate, type OutputWrite, type PackedResult } from '@gomq/protocol'
import { JobSaves, type SavingAttempt } from './job-saves.js'
import { OutputBuffer } from './output-buffer.js'

/** What {@link AttemptWrites} needs from its attempt. */
interface WritesPort extends SavingAttempt {
  readonly chunkBytesMax: number
  save(update: JobUpdate): Promise<unknown>
  write(output: OutputWrite): Promise<unknown>
}

/** The saves and the output of one call of a handler, on their way to the broker. A checkpoint follows its chunks. */
export class AttemptWrites {
  readonly saves: JobSaves
  readonly #port: WritesPort
  #output: OutputBuffer | undefined
  #checkpoint: Uint8Array | undefined
  /** The last save that waits for its schema. */
  #expected: Promise<unknown> | undefined

  constructor(port: WritesPort) {
    this.#port = port
    this.saves = new JobSaves(port)
  }

  /** The last checkpoint that this attempt has stored. */
  get checkpoint(): Uint8Array | undefined {
    return this.#checkpoint
  }

  /** Resolves when the saves and writes so far have ended, in whatever way; undefined: they have. */
  get pending(): Promise<unknown> | undefined {
    const pending = [this.pendingOutput, this.saves.pending, this.#expected].filter((each) => each !== undefined)
    return pending.length === 0 ? undefined : Promise.allSettled(pending)
  }

  /** The same for the output alone. */
  get pendingOutput(): Promise<unknown> | undefined {
    return this.#output?.pending
  }

  /** Why a chunk was not stored; undefined: none has failed. */
  get outputFailure(): unknown {
    return this.#output?.failure
  }

  /** Whether a chunk is on its way, or has failed. */
  get isOutputOpen(): boolean {
    return (this.pendingOutput ?? this.outputFailure) !== undefined
  }

  /** Resolves when the chunks so far are stored, and rejects if one is not; undefined: they are. */
  outputStored(): Promise<void> | undefined {
    return this.isOutputOpen ? this.#output!.stored() : undefined
  }

  /** Goes on from the checkpoint of an earlier call in the same attempt. */
  continueFrom(earlier: AttemptWrites): void {
    this.#checkpoint = earlier.#checkpoint
    this.#output = earlier.#output
    this.#output?.rewind()
  }

  write({ value, code, error }: PackedResult): Promise<void> {
    const output = this.#openOutput()
    return value === null ? output.fail(new GomqError(code as ErrorCode, error!)) : output.add(value)
  }

  storeStep(record: Uint8Array): Promise<void> {
    return this.#openOutput().add(record, true)
  }

  async saveCheckpoint(checkpoint: Uint8Array): Promise<void> {
    const save = () => this.save({ value: null, delay: null, priority: null, checkpoint })
    await (this.#output?.inOrder(save) ?? save())
    this.#checkpoint = checkpoint
  }

  save(update: JobUpdate): Promise<void> {
    return this.saves.save(() => this.#port.save(update))
  }

  /** Adds a save to {@link pending} that has not reached {@link save} yet. It ends after the earlier ones. */
  expect(save: Promise<unknown>): void {
    this.#expected = save
  }

  #openOutput(): OutputBuffer {
    const send = (output: OutputWrite) => this.saves.write(() => this.#port.write(output), output.isSteps === true)
    return (this.#output ??= new OutputBuffer(send, this.#port.chunkBytesMax, this.saves.pending))
  }
}
