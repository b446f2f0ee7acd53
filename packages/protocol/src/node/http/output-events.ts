import { performance } from 'node:perf_hooks'
import { ERROR_TABLE, type ErrorCode, GomqError } from '../../errors.js'
import { type JobOutputItem, outputItemsOf } from '../../jobs/output-items.js'
import { isJobEnd, type ListedJob } from '../../packets/job.js'
import type { OutputPage } from '../../packets/job-output.js'
import { joinedPieces } from '../../text/text-pieces.js'
import { clearTimeout, setTimeout } from '../real-timers.js'
import { answerPieces, chunkJson, isShortAnswer } from './packed-json.js'
import { problemJson } from './problem-json.js'
import { type Events, HEARTBEAT, HEARTBEAT_INTERVAL_MS } from './server-sent-events.js'

/** Where the events of one reader come from. */
export interface OutputSource {
  /** The id of the last event that the reader has. */
  readonly after: string | undefined
  /** Whether the reader gets the text of errors. It always gets their codes. */
  readonly showsErrors: boolean
  /** The page behind a cursor. Or the job, if the reader has all its output when the job or the wait ends. */
  read(cursor: string | undefined): Promise<OutputPage | Pick<ListedJob, 'state' | 'error' | 'code'>>
}

/** These are final for one call or client. A reader that comes again gets another one. */
const RESUMABLE: ReadonlySet<ErrorCode> = new Set(['CLOSED', 'SESSION_TAKEN_OVER', 'LIMIT_EXCEEDED'])

const HIDDEN_DETAIL = 'the output cannot be read; the option showErrors of serveOutput shows why'

/**
 * A job's output as server-sent events, for the broker's route and for the client. Never throws: the last event is
 * `finished` or `end`, unless the reader has left. It reads the next page only when the reader has taken the last.
 */
export async function* outputEvents(source: OutputSource, left: AbortSignal): ReturnType<Events> {
  let cursor = source.after
  // The first heartbeat takes the headers through servers and proxies, which may wait for a body.
  yield HEARTBEAT
  let beatAtMs = performance.now() + HEARTBEAT_INTERVAL_MS
  try {
    while (!left.aborted) {
      const reading = source.read(cursor)
      while (!(await settlesBefore(reading, beatAtMs))) {
        if (left.aborted) return
        yield HEARTBEAT
        beatAtMs = performance.now() + HEARTBEAT_INTERVAL_MS
      }
      const found = await reading
      if ('chunks' in found) {
        const items = outputItemsOf(found, chunkJson)
        cursor = items.at(-1)?.cursor ?? cursor
        if (items.length > 0) yield eventsOf(items)
      } else if (isJobEnd(found.state)) {
        const { state, error, code } = found
        const data = JSON.stringify({ state, error: source.showsErrors ? error : null, code })
        return yield `event: finished\ndata: ${data}\n\n`
      }
    }
  } catch (error) {
    if (!left.aborted) yield outputEndEvent(GomqError.from(error), source.showsErrors)
  }
}

/** The event for a read that has failed. Its `retriable` tells the reader whether to resume. */
export function outputEndEvent({ code, message }: GomqError, showsErrors: boolean): string {
  const { httpStatus, retriable } = ERROR_TABLE[code]
  const problem = problemJson(
    { code, message: showsErrors ? message : HIDDEN_DETAIL },
    httpStatus,
    retriable || RESUMABLE.has(code),
  )
  return `event: end\ndata: ${problem}\n\n`
}

type Item = JobOutputItem<ReturnType<typeof chunkJson>>

/** Long events are bytes, which take no heap. They stay whole, because an event `end` may follow at any time. */
function eventsOf(items: readonly Item[]): string | Uint8Array {
  if (isShortAnswer(items)) return [...eventPieces(items)].join('')
  return Buffer.concat(Array.from(joinedPieces(eventPieces(items)), (piece) => Buffer.from(piece)))
}

function* eventPieces(items: readonly Item[]): Generator<string> {
  for (const item of items) {
    const [name, value] =
      item.type === 'reset' ? ['reset', null] : [item.value.encoding ? 'bytes' : 'message', item.value.value]
    yield `id: ${item.cursor}\nevent: ${name}\ndata: `
    yield* answerPieces(value)
    yield '\n\n'
  }
}

function settlesBefore(work: Promise<unknown>, atMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, Math.max(0, atMs - performance.now()), false)
    const settle = () => {
      clearTimeout(timer)
      resolve(true)
    }
    work.then(settle, settle)
  })
}
