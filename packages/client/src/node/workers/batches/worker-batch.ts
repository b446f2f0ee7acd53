import { GROUP_HELD_MAX_DEFAULT } from '../../../session/limits.js'
import type { GroupConsumer } from '../../groups/group-consumer.js'
import type { GroupMessage } from '../../groups/group-message.js'
import type { GroupOptions } from '../../groups/group-options.js'
import * as internal from '../../member-keys.js'
import { checkOptions, integer, optionRules, refuse } from '../../options/option-rules.js'
import { after } from '../../timer.js'
import { isLastStart } from '../last-attempt.js'

/** The option `batch` of a worker, whose handler then gets an array of messages. */
export interface BatchOptions {
  /** The most messages in one call of the handler, 1 to 10,000. */
  readonly size: number
  /** Milliseconds from the first message until the handler gets a batch that is not full; 100 by default. */
  readonly waitMs?: number
}

const WAIT_MS_DEFAULT = 100

/** The most messages in all batches of a worker. The worker waits for each of them with a promise. */
const GATHERED_MAX = 100_000

const BATCH_RULES = optionRules<BatchOptions>(
  { size: integer(1, 10_000), waitMs: integer(0, 3_600_000) },
  "a worker's batch",
)

/**
 * Checks the option `batch`, and returns a prefetch with which all batches can fill.
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function prefetchFor(
  batch: BatchOptions,
  concurrency: number,
  prefetch: GroupOptions['prefetch'],
): NonNullable<GroupOptions['prefetch']> {
  const { size } = checkOptions(batch, BATCH_RULES, 'batch.')
  if (typeof size !== 'number') refuse('batch.size', size, BATCH_RULES.size.expected)
  checkGathered(size, concurrency)
  const messages = prefetch?.messages ?? Math.max(GROUP_HELD_MAX_DEFAULT, size * concurrency)
  if (messages < size) refuse('prefetch.messages', messages, `at least batch.size, ${size}, or no batch can fill`)
  return { ...prefetch, messages }
}

/** @throws GomqError INVALID_ARGUMENT  the batches of a worker would have too many messages together */
export function checkGathered(size: number, concurrency: number): void {
  if (size * concurrency > GATHERED_MAX)
    refuse('batch.size', size, `at most ${GATHERED_MAX} when multiplied by concurrency`)
}

/**
 * Takes the messages of one batch, and begins none of them. Waiting readers are served in order, so one batch fills
 * before the next one gets a message. A suspect on its last attempt ends the wait, because the broker sends nothing
 * beside it.
 *
 * @returns no message only if the subscription has ended
 * @throws GomqError  the error that ended the subscription
 */
export async function gather<T>(
  consumer: GroupConsumer<T>,
  { size, waitMs }: BatchOptions,
  onFirst: () => void,
): Promise<GroupMessage<T>[]> {
  const loops = Array.from({ length: size }, () => consumer.loop())
  const messages: GroupMessage<T>[] = []
  let stopTimer: (() => void) | undefined
  const end = () =>
    consumer.resetCredit(() => {
      for (const loop of loops) void loop.return?.()
    })
  const read = async (loop: (typeof loops)[number]) => {
    const { value } = await loop.next()
    if (value === undefined) return
    if (messages.push(value) === 1) {
      onFirst()
      stopTimer = after(waitMs ?? WAIT_MS_DEFAULT, end)
    }
    if (isSuspect(value) && isLastStart(value)) end()
  }
  try {
    await Promise.all(loops.map(read))
  } finally {
    stopTimer?.()
  }
  return messages
}

/**
 * Divides gathered messages into the calls of the handler. Suspects of a crash come after the other messages. After one
 * crash they stay together. With each further attempt their batches are half as large, and the last one is alone. Only
 * the messages of the call that is running lose an attempt in the next crash.
 */
export function callsFor<T>(messages: GroupMessage<T>[], size: number): GroupMessage<T>[][] {
  if (!messages.some(isSuspect)) return [messages]
  const calls = [messages.filter((message) => !isSuspect(message))]
  for (const message of messages.filter(isSuspect).sort((a, b) => a.attempt - b.attempt)) {
    const { attempt } = message
    const countMax = isLastStart(message) ? 1 : size / 2 ** (attempt - 2)
    const last = calls.at(-1)!
    if (calls.length > 1 && last[0]!.attempt === attempt && last.length < countMax) last.push(message)
    else calls.push([message])
  }
  return calls
}

/** Whether a consumer was lost while it worked on the message. */
function isSuspect({ [internal.attempt]: attempt }: GroupMessage<unknown>): boolean {
  return attempt.held.dispatch.afterCrash === 'started'
}
