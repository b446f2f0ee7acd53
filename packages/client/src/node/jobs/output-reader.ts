import type { JobrespPacket, ListedJob, OutputPage } from '@gomq/protocol'
import type { PageListener } from '../../session/pending-requests.js'

/** Reads the output of one job for one wait. Only one read may be under way. */
export interface OutputReader {
  /** The page behind a cursor; or the job, if the reader has all its output when the job or one poll ends. */
  read(cursor: string): Promise<OutputPage | ListedJob>
  /** Ends the open request, if there is one. The signal of the wait does that too. */
  close(): void
}

/** What {@link BrokerOutputReader} needs from its job. */
interface ReaderPort {
  /** @throws GomqError ABORTED, TIMEOUT  the wait has ended */
  checkWait(): void
  /** Rejects when the signal fires. */
  ask(cursor: string, listener: PageListener): Promise<JobrespPacket>
}

/** Asks the broker again only when the caller has taken all that the last request has brought. */
export class BrokerOutputReader implements OutputReader {
  readonly #port: ReaderPort
  #request: OpenRequest | undefined

  constructor(port: ReaderPort) {
    this.#port = port
  }

  async read(cursor: string): Promise<OutputPage | ListedJob> {
    this.#port.checkWait()
    if (this.#request?.cursor !== cursor) this.close()
    const request = (this.#request ??= new OpenRequest(this.#port, cursor))
    if (request.isWaiting) await new Promise<void>((resolve) => (request.wake = resolve))
    const page = request.takePage()
    if (page !== undefined) return page
    this.#request = undefined
    const { output, jobs } = await request.answer
    return output ?? jobs[0]!
  }

  close(): void {
    this.#request?.end()
    this.#request = undefined
  }
}

/** One JOBREQ, with the chunks that were pushed before its answer. */
class OpenRequest implements PageListener {
  /** Behind the last chunk that was taken. */
  cursor: string
  wake: (() => void) | undefined
  readonly answer: Promise<JobrespPacket>
  #page: OutputPage | undefined
  #isOver = false
  #withdraw: (() => void) | undefined

  constructor(port: ReaderPort, cursor: string) {
    this.cursor = cursor
    this.answer = port.ask(cursor, this)
    this.answer.then(this.end, this.end)
  }

  get isWaiting(): boolean {
    return this.#page === undefined && !this.#isOver
  }

  handleAsked(withdraw: () => void): void {
    this.#withdraw = withdraw
    if (this.#isOver) withdraw()
  }

  handlePage({ offsets, chunks }: Omit<OutputPage, 'isReset'>): void {
    if (offsets.length === 0) return
    this.#page ??= { isReset: false, offsets: [], chunks: [] }
    this.#page.offsets.push(...offsets)
    // The chunks are views of a frame, which a slow reader must not keep.
    for (const chunk of chunks) this.#page.chunks.push(this.wake ? chunk : new Uint8Array(chunk))
    this.wake?.()
  }

  /** All pushed chunks that were not taken yet; undefined: there are none. */
  takePage(): OutputPage | undefined {
    const page = this.#page
    this.#page = this.wake = undefined
    if (page !== undefined) this.cursor = `${page.offsets.at(-1)}`
    return page
  }

  readonly end = (): void => {
    this.#isOver = true
    this.#withdraw?.()
    this.wake?.()
  }
}
