import { fstatSync } from 'node:fs'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { GomqError } from '@gomq/client'
import { usageError } from '../output/exit.js'
import type { Reporter } from '../output/reporter.js'
import { readWhole, returnCheck, splitLines, typedOnWindows, until } from './lines.js'
import { plainValueOf } from './plain-value.js'
import type { Payload } from './publisher.js'
import { renderTemplate } from './template.js'
import { utf8Of } from './text-stream.js'

/** Longest message in bytes that is read from standard input. No broker can be configured to accept longer ones. */
const MESSAGE_BYTES_MAX: number = 64 * 1024 * 1024
/** Messages are generated in groups of at most this size. This bounds the memory, and lets signals be handled. */
const GROUP_MESSAGES_MAX = 1000
const GROUP_BYTES_MAX: number = 1024 * 1024

const IS_WINDOWS = process.platform === 'win32'
/** The keys that end typed input. */
const END_KEYS = IS_WINDOWS ? 'Ctrl-Z and Enter' : 'Ctrl-D'

/** A message as it is given on the command line or read from standard input. */
type Text = string | Uint8Array

/** The messages to publish, as the options of `pub` give them. */
export interface Given {
  /**
   * Each word is a message. `-` alone means all of standard input as one message; without words, each line of standard
   * input is a message.
   */
  readonly words: readonly string[]
  /** How many times all messages are published; 1 by default. */
  readonly count?: number
  /** Milliseconds to wait between messages; 0 by default. */
  readonly interval?: number
  /** Fill in placeholders. */
  readonly template?: boolean
  /** Parse each message as JSON and publish the value. */
  readonly jsonValue?: boolean
  /** Publish retained messages, each of which replaces the one before. */
  readonly retain?: boolean
}

/**
 * Yields the messages in groups, as they become available, until `end` resolves.
 * @throws GomqError  a message cannot be read or filled in
 */
export function groupsOf(given: Given, reporter: Reporter, end: Promise<void>): AsyncIterable<readonly Payload[]> {
  let texts: AsyncIterable<readonly Text[]> = once(given.words, reporter, end)
  if (given.words.length === 0)
    if (given.jsonValue === true) texts = withoutBlankLines(texts)
    else if (given.retain === true) texts = withoutBlankEnd(texts, fstatSync(0).isFile())
  if (given.count !== undefined && given.count > 1) texts = repeated(texts, given.count)
  if (given.template === true) texts = mapped(texts, (template, n) => renderTemplate(template, n))
  const parseValue = given.words.length === 0 ? lineValueOf : plainValueOf
  let groups: AsyncIterable<readonly Payload[]> = given.jsonValue === true ? mapped(texts, parseValue) : texts
  if (given.interval !== undefined && given.interval > 0) groups = paced(groups, given.interval, end)
  return until(groups, end)
}

async function* once(
  words: readonly string[],
  reporter: Reporter,
  end: Promise<void>,
): AsyncGenerator<readonly Text[], void> {
  if (words.length > 0 && words[0] !== '-') {
    yield words
    return
  }
  let hasEnded = false
  void end.then(() => (hasEnded = true))
  if (words[0] === '-') {
    const whole = await readWhole(
      standardInput('what you type is one message; end it', reporter, end),
      MESSAGE_BYTES_MAX,
    )
    if (!hasEnded) yield [whole]
    return
  }
  const chunks = standardInput('each line you type is a message; end', reporter, end)
  const check = returnCheck(reporter)
  for await (const lines of splitLines(utf8Of(chunks), MESSAGE_BYTES_MAX)) {
    // If reading was interrupted, the text after the last line feed is an incomplete line.
    if (hasEnded) return
    lines.forEach(check)
    yield lines
  }
}

/**
 * Yields the chunks of standard input until `end` resolves.
 * @param hint  for a user who types; the keys that end the input follow it
 */
export async function* standardInput(hint: string, reporter: Reporter, end: Promise<void>): AsyncGenerator<Uint8Array> {
  refuseDirectory()
  if (process.stdin.isTTY) reporter.hint(`${hint} with ${END_KEYS}`)
  const read = until(process.stdin as AsyncIterable<Uint8Array>, end)
  try {
    yield* IS_WINDOWS && process.stdin.isTTY ? typedOnWindows(read) : read
  } finally {
    // Standard input that is still open (a terminal or a pipe) would keep the process running.
    process.stdin.destroy()
  }
}

/**
 * Refuses a directory as standard input, because Node.js would read it as an empty file.
 * @throws GomqError INVALID_ARGUMENT  standard input is a directory
 */
function refuseDirectory(): void {
  if (fstatSync(0).isDirectory()) throw usageError('standard input is a directory; name one of its files behind <')
}

/** Removes blank lines from lines of JSON: they are not valid JSON, and files often end with some. */
async function* withoutBlankLines(groups: AsyncIterable<readonly Text[]>): AsyncGenerator<readonly Text[]> {
  for await (const group of groups) yield group.filter((line) => !isBlank(line))
}

/**
 * Removes blank lines at the end of the input. As empty retained messages they would clear the retained message that
 * the lines before them have set. A blank line that arrives alone through a pipe stays: programs use it to clear the
 * topic.
 */
async function* withoutBlankEnd(
  groups: AsyncIterable<readonly Text[]>,
  isFile: boolean,
): AsyncGenerator<readonly Text[]> {
  let hasText = false
  let held: readonly Text[] = []
  for await (const group of groups) {
    const textEnd = group.findLastIndex((line) => !isBlank(line)) + 1
    const end = textEnd === 0 && !(isFile && hasText) ? group.length : textEnd
    hasText ||= textEnd > 0
    if (end > 0) yield [...held, ...group.slice(0, end)]
    held = [...(end > 0 ? [] : held), ...group.slice(end)]
  }
}

/** @throws GomqError INVALID_ARGUMENT  like {@link plainValueOf}, with advice for JSON that spans several lines */
function lineValueOf(line: Text, n: number): Payload {
  try {
    return plainValueOf(line, n)
  } catch (cause) {
    const { code, message } = cause as GomqError
    throw new GomqError(
      code,
      `${message}; each line is a message, and 'pub --json-value -' reads a whole file as one`,
      {
        cause,
      },
    )
  }
}

function isBlank(line: Text): boolean {
  return typeof line === 'string' ? line.trim() === '' : line.every((byte) => byte === 0x20 || byte === 0x09)
}

/** Yields every group `count` times. */
async function* repeated(groups: AsyncIterable<readonly Text[]>, count: number): AsyncGenerator<readonly Text[]> {
  for await (const group of groups) {
    let part: Text[] = []
    for (let round = 0; round < count; round++)
      for (const message of group) {
        part.push(message)
        if (part.length < GROUP_MESSAGES_MAX) continue
        yield part
        part = []
        await setImmediate()
      }
    if (part.length > 0) yield part
  }
}

/** Applies `change` to every message. `n` is the number of the message, from 1. */
async function* mapped<To extends Payload>(
  groups: AsyncIterable<readonly Text[]>,
  change: (message: Text, n: number) => To,
): AsyncGenerator<readonly To[]> {
  let n = 0
  for await (const group of groups) {
    let part: To[] = []
    let bytes = 0
    try {
      for (const given of group) {
        const message = change(given, ++n)
        part.push(message)
        bytes += message.length
        if (bytes < GROUP_BYTES_MAX) continue
        yield part
        part = []
        bytes = 0
        await setImmediate()
      }
    } catch (error) {
      // Publish the messages before the one that failed.
      if (part.length > 0) yield part
      throw error
    }
    if (part.length > 0) yield part
  }
}

/** Yields each message as its own group, with a pause between two messages. */
async function* paced(
  groups: AsyncIterable<readonly Payload[]>,
  intervalMs: number,
  end: Promise<void>,
): AsyncGenerator<readonly Payload[]> {
  const controller = new AbortController()
  const { signal } = controller
  void end.then(() => controller.abort())
  let isFirst = true
  for await (const group of groups)
    for (const message of group) {
      if (!isFirst) await setTimeout(intervalMs, undefined, { signal }).catch(() => {})
      if (signal.aborted) return
      isFirst = false
      yield [message]
    }
}
