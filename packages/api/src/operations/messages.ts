import { JOB_STATES, type JobState } from '@gomq/protocol'
import { digits, flag, oneOf, text, topicFilter, topicName, withDefault } from '../field.js'
import type { Defaulted, Operation } from '../operation.js'
import { queueName } from '../parts/group-fields.js'
import { STATE } from '../parts/job-choice.js'
import type { JobInfo } from '../parts/job-info.js'
import { MESSAGE, type MessageJson } from '../parts/stored-message.js'
import { count, list, literal, nullable, object, optional, string } from '../shape.js'

/** A page of stored messages of one topic. */
export interface MessagePage {
  readonly topic_name: string
  readonly message_list: readonly MessageJson[]
  /** Start of the next page; missing if this page has reached the end of the log. */
  readonly next?: number
  /** Requested offsets that retention has removed; `to` is the log start offset, exclusive. Missing: none. */
  readonly missed?: { readonly from: number; readonly to: number }
}

interface PageQuery {
  readonly topic: string
  readonly from?: number | undefined
  readonly limit?: number | undefined
  readonly valueLength?: number | undefined
}

export const readMessages: Operation<PageQuery, MessagePage, Defaulted<PageQuery, 'limit'>> = {
  method: 'GET',
  path: '/v1/messages',
  formerPath: '/messages',
  permission: 'subscribe',
  summary: 'Stored messages of one topic, oldest first. A page may hold fewer than `limit`, or none.',
  input: {
    topic: topicName('A topic name, no wildcards.'),
    from: digits(
      0,
      Number.MAX_SAFE_INTEGER,
      'First offset. If it is omitted or no longer in the log, the page starts at the oldest stored message.',
    ),
    limit: withDefault(digits(1, 10_000, 'Messages; an answer also ends after about 8 MiB as stored.'), 100),
    valueLength: digits(1, Number.MAX_SAFE_INTEGER, 'Longer values are cut to this many characters.'),
  },
  answer: {
    description: 'A page of messages.',
    shape: object<MessagePage>({
      topic_name: string(),
      message_list: list(MESSAGE),
      next: optional(count('More may follow: pass it as `from`. Missing: this page reached the end.')),
      missed: optional(
        object<NonNullable<MessagePage['missed']>>(
          { from: count('The first of them.'), to: count('The offset after the last of them.') },
          'Offsets that were removed from the log, perhaps with messages of the topic. The page begins at `to` instead of `from`.',
        ),
      ),
    }),
  },
  problems: [416],
}

/** What to search for. A message must meet all conditions. */
export interface MessageQuery {
  /** A topic filter; `#` by default. */
  readonly topic?: string | undefined
  /** Only the jobs of this queue. */
  readonly queue?: string | undefined
  /** Only jobs in this state. */
  readonly state?: JobState | undefined
  /** Text in the value, the key or a header, in upper or lower case. */
  readonly text?: string | undefined
  /** `whole`: the text is not part of a longer word or number. `part`: it is found only as such a part. */
  readonly match?: 'whole' | 'part' | undefined
  /** The whole key; bytes in base64. */
  readonly key?: string | undefined
  /** `name` or `name=value`. */
  readonly header?: string | undefined
  readonly offset?: number | undefined
  /** Whether to find only delayed messages that still wait. */
  readonly delayed?: boolean | undefined
  /** Only messages below this offset. */
  readonly before?: number | undefined
}

/** A message that a search has found. Times are in milliseconds since 1970. */
export interface FoundMessage {
  readonly topic: string
  readonly offset: number
  readonly storedAt: number
  /** Null: it is not delayed. */
  readonly deliverAt: number | null
  readonly key: string | null
  /** A part of the value, with the text that was found; null: the value is not text. */
  readonly preview: string | null
  /** Size of the value. */
  readonly bytes: number
  /** Set if the message is a job. */
  readonly job?: FoundJob
  /** The id of a job, if the message is its dead letter. */
  readonly copyOf?: string
}

/** The job that a found message is. */
export type FoundJob = Required<Pick<JobInfo, 'id' | 'state' | 'group' | 'queue' | 'kind' | 'name'>>

/** The messages that one request has found, the newest first. */
export interface SearchPage {
  readonly items: readonly FoundMessage[]
  /** All messages that were stored since then are searched. Missing: all were searched. */
  readonly since?: number
  /** Value of `before` for the next request. Missing: all were searched. */
  readonly next?: number
}

type SearchInput = MessageQuery & { readonly limit?: number | undefined; readonly timeoutMs?: number | undefined }

/** Largest number of characters in the text to search for. */
const TEXT_LENGTH_MAX = 1000

export const searchMessages: Operation<SearchInput, SearchPage, Defaulted<SearchInput, 'limit' | 'timeoutMs'>> = {
  method: 'GET',
  path: '/v1/messages/search',
  permission: 'user',
  summary:
    'Stored messages that contain a text, key or header, the newest first, and the jobs that have the text as their id or `unique` name. Says how far it has searched.',
  input: {
    topic: topicFilter('Only messages of the topics that match this filter; `#` by default.'),
    queue: queueName('Only the jobs of this queue.'),
    state: STATE,
    text: text(
      TEXT_LENGTH_MAX,
      'Text in the value, the key or a header, ignoring case. A space between words also finds punctuation: `order 7` finds `order-7`. JSON may be indented. Of a value, the first MiB is searched.',
    ),
    match: oneOf(
      ['whole', 'part'],
      '`whole`: only messages in which the text is not part of a longer word or number; `part`: only the others. By default both.',
    ),
    key: text(TEXT_LENGTH_MAX, 'The whole key; bytes in base64.'),
    header: text(TEXT_LENGTH_MAX, 'A header, as `name` or `name=value`.'),
    offset: digits(0, Number.MAX_SAFE_INTEGER, 'The offset, if you do not know the topic.'),
    delayed: flag('Whether to find only delayed messages that wait. Jobs of queues are then found only with `topic`.'),
    before: digits(0, Number.MAX_SAFE_INTEGER, 'Searches below this offset: `next` of the answer before.'),
    limit: withDefault(digits(1, 1000, 'Ends after this many messages.'), 50),
    timeoutMs: withDefault(digits(1, 20_000, 'Ends after this time.'), 2000),
  },
  answer: {
    description:
      'The messages that were found, in topics that you may read. Jobs with the text as id or name come first, and a job comes before its dead letter. These do not count towards `limit`, and may come again on a later page.',
    shape: object<SearchPage>({
      items: list(
        object<FoundMessage>({
          topic: string(),
          offset: count('Offset in the log.'),
          storedAt: count("The broker's time, ms since 1970."),
          deliverAt: nullable(count('When a delayed message is delivered, ms since 1970.')),
          key: nullable(string('Text, or bytes in base64; null: none.')),
          preview: nullable(string('A part of the value, with the text that was found; null: the value is not text.')),
          bytes: count('Size of the value.'),
          job: optional(
            object<FoundJob>(
              {
                id: string(),
                state: literal(JOB_STATES),
                group: string(),
                queue: nullable(string('Null: it is the job of another group.')),
                kind: nullable(string()),
                name: nullable(string('Its `unique` name.')),
              },
              'Present if the message is a job.',
            ),
          ),
          copyOf: optional(string('The id of a job, if the message is its dead letter.')),
        }),
      ),
      since: optional(
        count('All messages that were stored since then are searched, ms since 1970. Missing: all were searched.'),
      ),
      next: optional(count('Pass it as `before` to continue the search. Missing: all messages were searched.')),
    }),
  },
}
