import { type Offset, presentRanges } from '@gomq/protocol'
import type { BatchReader } from './batch-reader.js'
import { factsOf } from './liveness.js'
import type { RuleBook } from './rules.js'

/** The end of the last batch of a compacted topic that still holds an erased message; undefined if none does. */
export async function erasedKeysEnd(reader: BatchReader, book: RuleBook): Promise<Offset | undefined> {
  let end: Offset | undefined
  for (let head = await reader.head(); head !== undefined; reader.advance(), head = await reader.head()) {
    const { rule, baseOffset, endOffset } = factsOf(head, book)
    if (!book.isCompacted(rule) || book.erasedWithin(baseOffset, endOffset) === 0) continue
    const present = presentRanges(await reader.batch())
    for (let i = 0; i < present.length; i += 2)
      if (book.erasedWithin(baseOffset + present[i]!, baseOffset + present[i + 1]!) > 0) end = endOffset
  }
  return end
}
