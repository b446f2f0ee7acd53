import {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  baseOffsetOf,
  isControl,
  isDelayed,
  isOfQueue,
  isTransient,
  nextOffsetOf,
  type Offset,
  RESULTS_PREFIX,
  topicOf,
  ttlMsOf,
} from '@gomq/protocol'
import { EXPIRY_MARGIN_MS, TRANSIENT_MARGIN_MS } from '../limits.js'
import type { BatchReader, WalkContext } from './batch-reader.js'
import { decompressed, hasTombstone } from './batch-records.js'
import { NO_RULE, type RuleBook } from './rules.js'

/** The facts that decide whether a batch as a whole is live. They come from its header and its topic. */
export interface BatchFacts {
  readonly baseOffset: Offset
  /** Offset after its last record. */
  readonly endOffset: Offset
  readonly isControl: boolean
  /** Whether the batch is compressed. Then its messages can only be kept or removed together. */
  readonly isCompressed: boolean
  /** Index of the rule for its topic, or {@link NO_RULE}. */
  readonly rule: number
  /** Which lower floors of the rule apply to its topic, see {@link RuleBook.keptFor}. */
  readonly kept: number
  /** When its records expire, ms since 1970; 0: never. A former floor makes it {@link LONG_AGO} or {@link DELETED}. */
  readonly expiresAtMs: number
  /** The topic, if the batch is transient. */
  readonly transientTopic?: string | undefined
}

/** The expiry of a batch that stays only for its pinned messages. */
const LONG_AGO = 1
/** The expiry of a batch that is dead even if it is pinned. */
const DELETED = 2

/** Reads the facts from header and topic of a batch. */
export function factsOf(head: Uint8Array, book: RuleBook): BatchFacts {
  const control = isControl(head)
  const topic = control ? '' : topicOf(head)
  const former = book.former.of(topic)
  // Messages that are gone must not count towards the limits of a policy, nor replace its values.
  const rule = control || nextOffsetOf(head) <= former.deletedBefore ? NO_RULE : book.ruleFor(topic)
  return {
    baseOffset: baseOffsetOf(head),
    endOffset: nextOffsetOf(head),
    isControl: control,
    isCompressed: (attributesOf(head) & Attribute.COMPRESSION_MASK) !== 0,
    rule,
    kept: book.keptFor(topic, rule),
    expiresAtMs: control ? 0 : expiresAtMsOf(head, topic, former),
    transientTopic: isTransient(head) ? topic : undefined,
  }
}

/**
 * The facts of the reader's current batch. In a compacted topic, a batch with a tombstone does not expire as a whole:
 * the deleted value would come back.
 */
export async function readFacts(
  context: WalkContext,
  reader: BatchReader,
  head: Uint8Array,
  book: RuleBook,
): Promise<BatchFacts> {
  const facts = factsOf(head, book)
  const hasTtl = facts.expiresAtMs > DELETED
  if (!hasTtl || !book.isCompacted(facts.rule)) return facts
  const { policy } = book.rules[facts.rule]!
  return hasTombstone(decompressed(context, await reader.batch()), policy) ? { ...facts, expiresAtMs: 0 } : facts
}

/**
 * When a batch expires, ms since 1970; 0: never. A delayed batch counts as expired. It stays only while its messages
 * are pinned, which is until they are published or cancelled. So does a batch with results of jobs, or of a queue.
 */
function expiresAtMsOf(head: Uint8Array, topic: string, former: { before: number; deletedBefore: number }): number {
  if (nextOffsetOf(head) <= former.deletedBefore) return DELETED
  const isForPins = isDelayed(head) || topic.startsWith(RESULTS_PREFIX) || isOfQueue(topic)
  if (isForPins || nextOffsetOf(head) <= former.before) return LONG_AGO
  if ((attributesOf(head) & Attribute.EXPIRING) === 0) return 0
  return appendTimeMsOf(head) + ttlMsOf(head) + (isTransient(head) ? TRANSIENT_MARGIN_MS : 0)
}

/**
 * Whether a whole batch can be removed. The first case that applies decides:
 *
 * - it ends above `cleanableTo`: live
 * - it is a control batch: dead, because the snapshot contains its effect
 * - its topic was deleted after it: dead
 * - it has a pinned message: live, but its other messages may be dead; see {@link livesForPins}
 * - it was delayed and is not pinned any more: dead
 * - it expired at least {@link EXPIRY_MARGIN_MS} ago: dead
 * - it ends at or below the floor of its rule for its topic, or is transient and below that floor: dead
 * - otherwise: live
 */
export function isDeadBatch(facts: BatchFacts, book: RuleBook): boolean {
  if (facts.endOffset > book.cleanableTo) return false
  if (facts.isControl || facts.expiresAtMs === DELETED || facts.endOffset <= book.deletedBeforeOf(facts.rule))
    return true
  return isOver(facts, book) && !book.hasPinnedWithin(facts.baseOffset, facts.endOffset)
}

/** Whether only the pinned messages of a live batch are live. */
export function livesForPins(facts: BatchFacts, book: RuleBook): boolean {
  return facts.endOffset <= book.cleanableTo && !facts.isControl && !facts.isCompressed && isOver(facts, book)
}

/**
 * Says for each message of a live batch whether it is live. Undefined if all are.
 * @param isScrub  whether a compressed batch is worth decompressing, to remove the messages around its pinned ones
 */
export function livingOf(
  facts: BatchFacts,
  book: RuleBook,
  isScrub: boolean,
): ((offset: number) => boolean) | undefined {
  const isForPins = livesForPins(isScrub ? { ...facts, isCompressed: false } : facts, book)
  if (!isForPins && book.erasedWithin(facts.baseOffset, facts.endOffset) === 0) return undefined
  return (offset) => book.erasedWithin(offset, offset + 1) === 0 && (!isForPins || book.isPinned(offset as Offset))
}

/** Whether the batch has expired, or ends at or below a floor. */
function isOver({ expiresAtMs, endOffset, rule, kept, transientTopic }: BatchFacts, book: RuleBook): boolean {
  if (transientTopic !== undefined && book.isTransientOver(transientTopic, endOffset)) return true
  return (expiresAtMs > 0 && expiresAtMs + EXPIRY_MARGIN_MS <= book.nowMs) || endOffset <= book.beforeOf(rule, kept)
}
