import { GomqError } from '../errors.js'
import { readU32 } from '../wire/bytes.js'
import { Compression, compressionOf, type Inflate, inflatedRecords } from './compression.js'
import { recordCountOf, recordsStartOf, tableStartOf } from './header.js'
import { REPLY_TO_HEADER } from './record.js'
import { recordHeaders } from './record-reader.js'

/** Whether the topic has the form that clients use to receive replies: `reply/` and a name that cannot be guessed. */
export function isReplyTopic(topic: string): boolean {
  return /^reply\/[^/+#]+$/.test(topic)
}

/**
 * Returns the `reply-to` topics of a batch's messages, except those of the form `reply/<name>`. The service that
 * replies publishes to these topics with its own permissions. A sender could misuse that, so the sender must have
 * permissions to these topics, too. Records that cannot be decoded are ignored.
 * @param isAll  whether those of the form `reply/<name>` are returned too
 */
export function replyTopicsIn(batch: Uint8Array, inflate: Inflate | undefined, isAll = false): ReadonlySet<string> {
  const topics = new Set<string>()
  const records = recordsIn(batch, inflate)
  const table = tableStartOf(batch)
  let start = 0
  for (let i = 0; i < recordCountOf(batch); i++) {
    const end = readU32(batch, table + 4 * i)
    const topic = records && recordHeaders(records, start, end)?.[REPLY_TO_HEADER]
    if (typeof topic === 'string' && (isAll || !isReplyTopic(topic))) topics.add(topic)
    start = end
  }
  return topics
}

function recordsIn(batch: Uint8Array, inflate: Inflate | undefined): Uint8Array | undefined {
  if (compressionOf(batch) === Compression.NONE) return batch.subarray(recordsStartOf(batch))
  try {
    return inflate && inflatedRecords(batch, inflate)
  } catch (error) {
    if (error instanceof GomqError) return undefined
    throw error
  }
}
