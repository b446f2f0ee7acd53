import type { AddedJob, MessageContent, NewJobs } from '@gomq/api'
import { GomqError, MSGPACK_HEADERS, packValue, TRANSACTION_BATCHES_MAX } from '@gomq/protocol'
import { usageError } from '../output/exit.js'
import type { Reporter } from '../output/reporter.js'
import { linesOfFile, returnCheck } from './lines.js'
import { standardInput } from './payloads.js'
import { plainValueOf } from './plain-value.js'
import { type Payload, PlainValue } from './publisher.js'
import { textOfLine, utf8Of } from './text-stream.js'

/** All lines are in memory, so that a bad one adds no job. Line ends do not count. */
const INPUT_BYTES_MAX: number = 64 * 1024 * 1024

/** With line ends: each byte may be a line that ends with two more. */
const FILE_BYTES_MAX: number = 3 * INPUT_BYTES_MAX

const TOO_LONG = 'the lines have more than 64 MiB; no job was added; split the file'

/** The JSON of one call, unless a single job has more. A broker with default settings takes more. */
const CALL_BYTES_MAX: number = 512 * 1024

interface JobLine {
  /** From 1; blank lines count. */
  readonly number: number
  readonly content: MessageContent
}

interface LineOptions {
  readonly jsonValue?: boolean
  readonly header?: MessageContent['headers']
}

type SharedFields = Omit<NewJobs['jobs'][number], 'body'>

/**
 * Reads standard input as the values of jobs. Only its bytes are kept, and parsed again when the result is iterated,
 * because a parsed line takes many times their memory.
 * @throws GomqError  names the first bad line
 */
export async function readJobLines(options: LineOptions, reporter: Reporter): Promise<Iterable<JobLine>> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of utf8Of(
    standardInput('each line you type is a job; end', reporter, new Promise(() => {})),
  )) {
    bytes += chunk.byteLength
    if (bytes > FILE_BYTES_MAX) throw usageError(TOO_LONG)
    chunks.push(chunk)
  }
  const file = Buffer.concat(chunks)
  for (const _ of jobsIn(file, options, returnCheck(reporter)));
  return jobsIn(file, options)
}

function* jobsIn(
  file: Uint8Array,
  { jsonValue, header }: LineOptions,
  check?: (line: Uint8Array) => void,
): Generator<JobLine> {
  let [number, bytes] = [0, 0]
  for (const line of linesOfFile(file)) {
    number++
    bytes += line.byteLength
    if (bytes > INPUT_BYTES_MAX) throw usageError(TOO_LONG)
    check?.(line)
    try {
      const text = textOfLine(line)
      if (text.trim() !== '') yield { number, content: bodyOf(jsonValue ? plainValueOf(text, 'it') : text, header) }
    } catch (cause) {
      // The parser has seen only this line.
      const why = GomqError.from(cause).message.replace('in line 1, ', 'at ')
      throw usageError(`line ${number}: ${why}; no job was added`, cause)
    }
  }
}

/** Adds the jobs, and yields those of each call. @throws GomqError  says up to which line they are added */
export async function* addLines(
  lines: Iterable<JobLine>,
  add: (jobs: NewJobs['jobs']) => Promise<{ readonly jobs: readonly AddedJob[] }>,
  shared: SharedFields,
): AsyncGenerator<readonly AddedJob[]> {
  let isFirst = true
  for (const call of callsOf(lines, shared)) {
    const jobs = call.map(({ content }) => content)
    const added = await add(jobs).catch((cause) => {
      const { code, message, jobIndex } = GomqError.from(cause)
      const numberOf = (index: number) => call[index]!.number
      const index = jobIndex ?? (jobs.length === 1 ? 0 : undefined)
      const why = message.replace(`jobs[${jobIndex}]: `, '')
      const place =
        index === undefined ? `lines ${numberOf(0)} to ${numberOf(jobs.length - 1)}` : `line ${numberOf(index)}`
      const before = isFirst ? '' : `; the jobs before line ${numberOf(0)} are added`
      throw new GomqError(code, `${place}: ${why}${before}`, { cause })
    })
    yield added.jobs
    isFirst = false
  }
}

/** The lines of each call, with the fields that all jobs share. */
function* callsOf(lines: Iterable<JobLine>, shared: SharedFields): Generator<JobLine[]> {
  let call: JobLine[] = []
  let bytes = 0
  for (const line of lines) {
    const content = { ...line.content, ...shared }
    const ownBytes = Buffer.byteLength(JSON.stringify(content))
    if (call.length === TRANSACTION_BATCHES_MAX || (call.length > 0 && bytes + ownBytes > CALL_BYTES_MAX)) {
      yield call
      call = []
      bytes = 0
    }
    call.push({ ...line, content })
    bytes += ownBytes
  }
  if (call.length > 0) yield call
}

/** The value of a job as the fields of a request. */
export function bodyOf(payload: Payload, headers: MessageContent['headers']): MessageContent {
  const value = payload instanceof PlainValue ? payload.value : payload
  if (typeof value === 'string') return { body: value, headers }
  const inBase64 = (bytes: Uint8Array) => ({ body: Buffer.from(bytes).toString('base64'), encoding: 'base64' }) as const
  if (value instanceof Uint8Array) return { ...inBase64(value), headers }
  // The JSON of the request cannot hold a bigint.
  return { ...inBase64(packValue(value)), headers: { ...headers, ...MSGPACK_HEADERS } as Record<string, string> }
}
