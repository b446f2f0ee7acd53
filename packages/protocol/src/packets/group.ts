import { JOB_KIND_BYTES_MAX, WORKER_KINDS_MAX } from '../jobs/job-trait-table.js'
import { PROCESS_NAME_LENGTH_MAX } from '../jobs/process-name.js'
import {
  ACK_RANGES_MAX,
  BATCH_RECORDS_MAX,
  FILTERS_PER_SUBSCRIBE_MAX,
  GROUP_DELAY_MS_MAX,
  GROUP_DETAIL_LENGTH_MAX,
  GROUP_NAME_BYTES_MAX,
  GROUP_REASON_LENGTH_MAX,
  TOPIC_BYTES_MAX,
  TRANSACTION_BATCHES_MAX,
} from '../limits.js'
import type { Epoch, Offset } from '../numbers.js'
import type { GroupSettingsPart } from '../settings/group-settings.js'
import { type BatchIds, batchIdsField, duplicatesField } from './batch-ids.js'
import { type Call, callField } from './call.js'
import { type Column, topicsField } from './column.js'
import { tokenField } from './fence.js'
import {
  addedLater,
  bool,
  bytes,
  type Field,
  integer,
  list,
  message,
  nullable,
  offsetField,
  oneOf,
  ranges,
  refuseField,
  text,
  u32,
} from './field.js'
import {
  groupSettingsField,
  settingNamesField,
  type UnappliedSettings,
  unappliedField,
} from './group-settings-field.js'
import {
  type BatchJobs,
  batchJobsField,
  type JobResult,
  jobResultField,
  knownJobsField,
  SETTLE_RESULTS_MAX,
  TRANSACTION_JOBS_MAX,
} from './job.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'
import { type Durability, durability } from './publish.js'
import { type StartPosition, startPosition } from './subscribe.js'
import { type Suspension, suspensionsField } from './suspension.js'

/**
 * What a member reports about a message: it is done; it failed and should be tried again; it failed permanently; or the
 * attempt does not count. `decodeOutcome` reads it together with the other fields of a SETTLE.
 */
export type SettleOutcome = 'done' | 'retry' | 'dead' | 'returned'

/**
 * What a lost member had done with a message that is dispatched again. `started`: its program had started on the
 * message, which may have ended the process, and the client should run it apart from others. `unknown`: the member had
 * not reported a start, or the client need not set the message apart.
 */
export type CrashHint = 'unknown' | 'started'

/** What a member knows about an error besides its message. Null: the error has none. */
export interface FailureDetails {
  readonly code: string | null
  /** The chain of `cause`, one error in each line, the nearest first. */
  readonly causes: string | null
  /** The first lines of the stack. */
  readonly stack: string | null
}

/** Joins a group, and creates it if it does not exist. Credit and UNSUBSCRIBE work as for a subscription. */
export interface JoinPacket {
  readonly type: typeof PacketType.JOIN
  readonly requestId: number
  /** Chosen by the client; identifies the membership on this connection. */
  readonly subscriptionId: number
  readonly group: string
  /** If the group exists, these settings replace the stored ones. Settings that are not given stay unchanged. */
  readonly settings: GroupSettingsPart
  /** Used only if this creates the group. */
  readonly from: StartPosition
  readonly creditMessages: number
  readonly creditBytes: number
  /**
   * A random number that identifies the membership across connections. With it, the member keeps its messages when a
   * connection ends, for as long as the group allows. Missing or null: the messages go to other members at once.
   */
  readonly member?: number | null | undefined
  /**
   * The messages that the member still works on when it joins again. Four numbers for each range: dispatch, attempt,
   * first offset and end offset. Messages that are not in `claims`, `abandoned` or `done` return to the group.
   */
  readonly claims?: number[] | null | undefined
  /**
   * The topic filters that the client wants when it joins again; it then leaves them out of `settings`. Missing or
   * null: the filters in `settings`, or else all topics of the group.
   */
  readonly filters?: string[] | null | undefined
  /**
   * Like `claims`, but for messages that the member has reported as failed or returned without getting an answer. The
   * member repeats these reports after it has joined. If another member already works on such a message, that member
   * keeps it.
   */
  readonly abandoned?: number[] | null | undefined
  /**
   * Like `claims`, but for messages that the member has reported as done, alone or in a transaction, without getting an
   * answer. The member repeats these reports after it has joined.
   */
  readonly done?: number[] | null | undefined
  /**
   * How the program takes messages. If this is given, the member reports each start with BEGIN. A `worker` gets fewer
   * suspects at a time after each repeated crash. A `loop` may collect messages before it settles any, so its suspects
   * are separated only on their last attempt. Missing or null: the member sends no BEGIN.
   */
  readonly consumer?: 'loop' | 'worker' | null | undefined
  /**
   * Whether the member understands `revoked` in JOINED. Missing or null: a seek takes its messages as `lost`, and frees
   * their places at once.
   */
  readonly returnsRevoked?: boolean | null | undefined
  /**
   * The settings of a queue's worker that joins again; it then leaves them out of `settings`. They apply only where no
   * worker or operator has given one, as in a queue that is made again.
   */
  readonly ownSettings?: GroupSettingsPart | null | undefined
  /** The member's process id and host, as `4211@web-7`. It is shown to people. */
  readonly process?: string | null | undefined
  /** Whether the member understands `recalled` in JOINED. */
  readonly answersRecalls?: boolean | null | undefined
  /** For a queue: the member gets only jobs of these kinds. */
  readonly kinds?: string[] | null | undefined
  /** How many messages a worker can run at a time. It is shown to people. */
  readonly slots?: number | null | undefined
  /**
   * Whether limits may rely on `slots`: the member uses additional slots only for messages that the broker dispatches
   * after it has read the higher number.
   */
  readonly keepsSlots?: boolean | null | undefined
  /** The last dispatch that has arrived since a JOIN was last answered; 0: none. Later ones count against no rate. */
  readonly lastDispatchId?: number | null | undefined
  /**
   * Two numbers for each job in `claims` or `done` that has written: its offset, and the sequence behind its last
   * confirmed write. If the broker has less of that output, the member loses the job.
   */
  readonly written?: number[] | null | undefined
  /**
   * Whether the member sends a SETTLE or TRANSACT again at once if the answer has the subcode `RESULT_WAITS`. The
   * broker drops a SETTLE, or a TRANSACT without batches, whose results do not fit on its disk, and gives that answer
   * when they do. Missing or null: it then closes the connection.
   */
  readonly repeatsResults?: boolean | null | undefined
}

/**
 * The client is a member, and deliveries follow. The broker sends this again, with `requestId` 0, if the settings of
 * the group have changed, or if it has taken messages from the member.
 */
export interface JoinedPacket {
  readonly type: typeof PacketType.JOINED
  readonly requestId: number
  readonly subscriptionId: number
  /** All settings of the group. `maxAttempts` is the `maxReceiveCount` of a redrive policy if that is lower. */
  readonly settings: GroupSettingsPart
  /**
   * Whether the member keeps its messages when the connection ends, and may postpone them. Missing or null: it may do
   * neither.
   */
  readonly isKept?: boolean | null | undefined
  /**
   * Half-open ranges of offsets that the member works on although they no longer belong to it. Missing or null: none.
   */
  readonly lost?: number[] | null | undefined
  /**
   * The offset of the first stored message that the group does not get, because this member has created the group or
   * added the topic after it. For an added topic it comes after the answer to JOIN. Missing or null: the broker found
   * none, or the client said where a new group begins.
   */
  readonly passedOver?: Offset | null | undefined
  /** Whether the broker expects BEGIN from this member. Missing or null: it does not. */
  readonly expectsBegin?: boolean | null | undefined
  /**
   * Half-open ranges of offsets that the member holds, and that are cancelled. It stops the work on them, and then
   * settles them in any way: they are not tried again. They are listed again after each JOIN. Missing or null: none.
   */
  readonly cancelled?: number[] | null | undefined
  /**
   * Half-open ranges of offsets that a seek or a purge has taken from the member. It stops the work on them, and then
   * settles them in any way: no outcome counts. Until then they keep their places, and are not dispatched again. It is
   * told again after each JOIN. Missing or null: none.
   */
  readonly revoked?: number[] | null | undefined
  /**
   * For a group with tenants: whether no limit or pause applies, so that the member may ask for messages before it has
   * capacity for them. Missing or null: it should not.
   */
  readonly mayFetchAhead?: boolean | null | undefined
  /** For a queue, in the answer to JOIN: the names of the settings that a worker has given last. */
  readonly setByWorkers?: string[] | null | undefined
  /**
   * Half-open ranges of offsets that the member must release unless it has started on them. It then confirms that
   * with `recalls` in CREDIT. The broker waits one second for this, so a member starts a message only if it has read a
   * JOINED, SETTLED or DISPATCH that the broker made within the last second.
   */
  readonly recalled?: number[] | null | undefined
  /**
   * The group has missed a QoS 0 message, because it lacks `storeQos0`. For a queue: such a message was published to
   * the topic with its name. A member is notified once.
   */
  readonly hasMissedQos0?: boolean | null | undefined
}

/** Messages for a member of a group, with their header, ranges and payload as in DELIVER. */
export interface DispatchPacket {
  readonly type: typeof PacketType.DISPATCH
  readonly subscriptionId: number
  /** The number of this dispatch within the membership; the member repeats it in SETTLE. */
  readonly dispatchId: number
  /**
   * The number of this attempt: 1 for new messages. It may be too low if a member that sends no BEGIN was lost with the
   * messages.
   */
  readonly attempt: number
  readonly header: Uint8Array | null
  readonly ranges: number[] | null
  readonly payload: Uint8Array
  /** Missing or null: no member was lost with these messages, or this member sends no BEGIN. */
  readonly afterCrash?: CrashHint | null | undefined
  /** How many of the earlier attempts count against `maxInterruptions`, and not as failed. Missing or null: none. */
  readonly interruptions?: number | null | undefined
  /** With the feature `job-rows`: the long topics of these jobs. Missing or null: all have the topic of the batch. */
  readonly topics?: Column<string> | null | undefined
  /**
   * With the feature `job-rows`, for a worker of a group with tenants: the place of each message in the order of
   * starting. The places count on over the following packets, until one has the place 0 again. These packets share a
   * `dispatchId`. Missing or null: 0, 1, 2 and so on.
   */
  readonly turns?: number[] | null | undefined
  /** With the feature `job-rows`: the broker may soon refuse jobs, so handlers should set `isFollowUp` in TRANSACT. */
  readonly isNearlyFull?: boolean | null | undefined
  /** The last `clockMs` that the member has sent in CREDIT. Missing or null: it has sent none. */
  readonly clockMs?: number | null | undefined
  /** At least so many ms have passed between the arrival of that CREDIT and the making of this packet. */
  readonly sinceClockMs?: number | null | undefined
  /** Two numbers for each job of a queue that was postponed: its offset, and how often. Missing or null: none. */
  readonly postponements?: number[] | null | undefined
  /** The same for each job that has suspended: its offset, and a number that differs after each suspension. */
  readonly suspensions?: number[] | null | undefined
}

/**
 * A member reports that its program starts on messages. From now on their attempt counts if the member is lost. The
 * answer is SETTLED, whose `late` lists the messages that the program must not start on. A BEGIN that wants an answer
 * and is not stored only asks: the member reports the start afterwards.
 */
export interface BeginPacket {
  readonly type: typeof PacketType.BEGIN
  /** 0: no answer wanted. */
  readonly requestId: number
  readonly subscriptionId: number
  /** Triples as in SETTLE. */
  readonly messages: number[]
  /** Whether the answer waits until the start is in the log. Then the packet names at most 1,024 messages. */
  readonly isStored: boolean
}

/** A member reports the outcome of messages that were dispatched to it. */
export interface SettlePacket {
  readonly type: typeof PacketType.SETTLE
  /** 0: no answer wanted. */
  readonly requestId: number
  readonly subscriptionId: number
  readonly outcome: SettleOutcome
  /** Three numbers for each half-open range of offsets: dispatch, first offset and end offset. */
  readonly messages: number[]
  /**
   * For `retry`: milliseconds until the next attempt; null: the group's setting. For `returned`: milliseconds for which
   * the member postpones the message; null: it is dispatched again at once.
   */
  readonly delayMs: number | null
  /**
   * For `retry` and `dead`: the reason, for the dead letter. For `returned` without a delay, any reason marks a
   * hand-over: the worker has stopped the handler, so the job keeps its place and does not expire. A release has none.
   */
  readonly reason: string | null
  /** For `retry` and `dead`: more about the error. Missing or null: nothing more is known. */
  readonly details?: FailureDetails | null | undefined
  /** For `done`: the results of those messages that are jobs. They are stored with the outcome. */
  readonly results?: JobResult[] | null | undefined
  /** For `returned` with a delay: who else gets no message for that time. Missing or null: nobody. */
  readonly pauses?: 'tenant' | 'group' | null | undefined
  /**
   * For `done`: whether the program does not wait for the answer. The broker may then take some milliseconds longer, to
   * store the outcome together with something else. Missing or null: it waits.
   */
  readonly canWait?: boolean | null | undefined
  /**
   * Except for `done`: whether the error is a refusal for lack of memory or disk space, or was caused by one. Missing
   * or null: the broker looks for the refusal in `reason` and `details` of a failure, but only while capacity is short.
   */
  readonly lacksRoom?: boolean | null | undefined
  /** For `returned`: whether the program never got the messages. They then do not count for a rate. */
  readonly isUnstarted?: boolean | null | undefined
  /**
   * With `pauses`, for a handler that still runs: `pause` begins the pause, and the member keeps the messages.
   * `outcome` follows at the handler's end. Missing or null: the packet does both.
   */
  readonly only?: 'pause' | 'outcome' | null | undefined
}

/** The outcome of the messages is safe. */
export interface SettledPacket {
  readonly type: typeof PacketType.SETTLED
  readonly requestId: number
  /**
   * Half-open ranges of offsets that the member no longer had: another member has them, or they are done. Null: none.
   */
  readonly late: number[] | null
  /** Half-open ranges of a queue's jobs whose death waits for space on the disk. DEATHS reports them later. */
  readonly dying?: number[] | null | undefined
}

/**
 * Whether the group's window is full: its members have so many unfinished messages that the broker dispatches no new
 * ones.
 */
export interface WindowPacket {
  readonly type: typeof PacketType.WINDOW
  readonly subscriptionId: number
  readonly isFull: boolean
  /** Number of unfinished messages. */
  readonly open: number
}

/** Messages of one subscription that a transaction acknowledges. */
export interface TransactionAck {
  readonly subscriptionId: number
  /** For a group: triples as in SETTLE. For a durable subscription: ranges as in ACK. */
  readonly messages: number[]
}

/** Messages of one group on which handlers work. */
export interface RunningMessages {
  readonly group: string
  readonly offsets: number[]
}

/** Publishes batches and acknowledges messages, all together or not at all. */
export interface TransactPacket {
  readonly type: typeof PacketType.TRANSACT
  readonly requestId: number
  readonly acks: TransactionAck[]
  readonly batches: Uint8Array[]
  /**
   * Whether the client has sent this transaction before, on a connection that ended before the answer. If the broker
   * stored that earlier attempt, it answers as usual; without `call` with -1 for all offsets.
   */
  readonly isRepeated?: boolean | null | undefined
  /** Makes the request safe to send again. */
  readonly call?: Call | null | undefined
  /** For each batch, the ids of its messages, or nil. Missing if no message has an id. */
  readonly ids?: (BatchIds | null)[] | null | undefined
  /** For each batch, the jobs that its messages are, or nil. Missing if no message is a job. */
  readonly jobs?: (BatchJobs | null)[] | null | undefined
  /** The results of the jobs that the transaction acknowledges. */
  readonly results?: JobResult[] | null | undefined
  /** The token of a FENCEREQ, which must still hold. */
  readonly fence?: number | null | undefined
  /** Whether the handler of a running job adds the jobs. A full queue keeps capacity for them. */
  readonly isFollowUp?: boolean | null | undefined
  /** Whether these follow-up jobs were refused, and waiting frees no capacity. They get the last of it. */
  readonly isUrgent?: boolean | null | undefined
  /** The messages whose handlers add the jobs. A full broker keeps the jobs while one of these is in work. */
  readonly addedBy?: RunningMessages | null | undefined
  /** With the feature `job-waits`: the running jobs that now wait for others. They are not among the `acks`. */
  readonly suspensions?: Suspension[] | null | undefined
}

/** The transaction is safe. */
export interface TransactedPacket {
  readonly type: typeof PacketType.TRANSACTED
  readonly requestId: number
  /** Offset of the first stored message of each batch; -1 if all its messages were duplicates. */
  readonly baseOffsets: Offset[]
  readonly epoch: Epoch
  readonly durability: Durability
  /** For each batch, the messages that were not stored, as in PUBACK. Missing if no message has an id. */
  readonly duplicates?: number[][] | null | undefined
  /**
   * For each job that was a duplicate, by its id, name or `dedupeId`: its id, and that of the job that it repeats. The
   * second id is empty if the earlier message is no job that the broker still keeps. Missing: none was a duplicate.
   */
  readonly knownJobs?: string[] | null | undefined
  /** The queues that have other settings than their jobs name. Missing: none. */
  readonly unapplied?: UnappliedSettings[] | null | undefined
}

/** A flat array of triples: a dispatch and a half-open range of offsets. */
const settled: Field<number[]> = {
  description: `flat array of at most ${ACK_RANGES_MAX} triples: dispatch, first offset, end`,
  encode: (values) => values,
  decode: (values, where) => {
    if (!Array.isArray(values) || values.length === 0 || values.length % 3 !== 0 || values.length > 3 * ACK_RANGES_MAX)
      refuseField(where, settled.description, values)
    for (let i = 0; i < values.length; i++)
      if (!Number.isSafeInteger(values[i]) || values[i] < (i % 3 === 2 ? values[i - 1] + 1 : 0))
        refuseField(`${where}[${i}]`, settled.description, values[i])
    return values as number[]
  },
}

/** A flat array of quadruples: a dispatch, its attempt, and a half-open range of offsets. */
const claims: Field<number[]> = {
  description: `flat array of at most ${ACK_RANGES_MAX} quadruples: dispatch, attempt, first offset, end`,
  encode: (values) => values,
  decode: (values, where) => {
    const isList = Array.isArray(values) && values.length % 4 === 0 && values.length <= 4 * ACK_RANGES_MAX
    if (!isList || !values.every((value) => Number.isSafeInteger(value) && value >= 0))
      refuseField(where, claims.description, values)
    for (let i = 0; i < values.length; i += 4)
      if (values[i + 3] <= values[i + 2]) refuseField(`${where}[${i}]`, claims.description, values[i + 3])
    return values
  },
}

const settings = groupSettingsField

const ack: Field<TransactionAck> = {
  description: '[subscription, flat array of offsets as in SETTLE or ACK]',
  encode: ({ subscriptionId, messages }) => [subscriptionId, messages],
  decode: (value, where) => {
    const [subscriptionId, messages] = Array.isArray(value) ? (value as unknown[]) : []
    if (!Array.isArray(messages) || messages.length > 3 * ACK_RANGES_MAX || !messages.every(Number.isSafeInteger))
      refuseField(where, ack.description, value)
    return { subscriptionId: u32.decode(subscriptionId, where), messages: messages as number[] }
  },
}

const detail = nullable(message(GROUP_DETAIL_LENGTH_MAX))

const details: Field<FailureDetails> = {
  description: `[code, causes, stack], each ${detail.description}`,
  encode: ({ code, causes, stack }) => [code, causes, stack].map((each) => detail.encode(each)),
  decode: (value, where) => {
    const [code, causes, stack] = Array.isArray(value) ? value : refuseField(where, details.description, value)
    return {
      code: detail.decode(code, where),
      causes: detail.decode(causes, where),
      stack: detail.decode(stack, where),
    }
  },
}

const group = text(GROUP_NAME_BYTES_MAX)
const counter = integer(0, Number.MAX_SAFE_INTEGER)
const runningOffsets = list(counter, TRANSACTION_BATCHES_MAX)

const running: Field<RunningMessages> = {
  description: `[group, array of at most ${TRANSACTION_BATCHES_MAX} offsets]`,
  encode: (value) => [value.group, value.offsets],
  decode: (value, where) => {
    const [name, offsets] = Array.isArray(value) ? value : refuseField(where, running.description, value)
    return { group: group.decode(name, where), offsets: runningOffsets.decode(offsets, where) }
  },
}

/** Fields of JOIN, in their order on the wire. */
export const JOIN: PacketTable<JoinPacket> = {
  name: 'JOIN',
  fields: {
    requestId: u32,
    subscriptionId: u32,
    group,
    settings,
    from: startPosition,
    creditMessages: u32,
    creditBytes: u32,
    member: addedLater(integer(1, Number.MAX_SAFE_INTEGER)),
    claims: addedLater(claims),
    filters: addedLater(list(text(TOPIC_BYTES_MAX), FILTERS_PER_SUBSCRIBE_MAX)),
    abandoned: addedLater(claims),
    done: addedLater(claims),
    consumer: addedLater(oneOf('loop', 'worker')),
    returnsRevoked: addedLater(bool),
    ownSettings: addedLater(settings),
    process: addedLater(message(PROCESS_NAME_LENGTH_MAX)),
    answersRecalls: addedLater(bool),
    kinds: addedLater(list(text(JOB_KIND_BYTES_MAX), WORKER_KINDS_MAX)),
    slots: addedLater(u32),
    keepsSlots: addedLater(bool),
    lastDispatchId: addedLater(counter),
    written: addedLater(list(counter, 2 * ACK_RANGES_MAX)),
    repeatsResults: addedLater(bool),
  },
}

/** Fields of JOINED, in their order on the wire. */
export const JOINED: PacketTable<JoinedPacket> = {
  name: 'JOINED',
  fields: {
    requestId: u32,
    subscriptionId: u32,
    settings,
    isKept: addedLater(bool),
    lost: addedLater(ranges(ACK_RANGES_MAX, Number.MAX_SAFE_INTEGER)),
    passedOver: addedLater(offsetField<Offset>()),
    expectsBegin: addedLater(bool),
    cancelled: addedLater(ranges(ACK_RANGES_MAX, Number.MAX_SAFE_INTEGER)),
    revoked: addedLater(ranges(ACK_RANGES_MAX, Number.MAX_SAFE_INTEGER)),
    mayFetchAhead: addedLater(bool),
    setByWorkers: addedLater(settingNamesField),
    recalled: addedLater(ranges(ACK_RANGES_MAX, Number.MAX_SAFE_INTEGER)),
    hasMissedQos0: addedLater(bool),
  },
}

/** Fields of DISPATCH, in their order on the wire. */
export const DISPATCH: PacketTable<DispatchPacket> = {
  name: 'DISPATCH',
  fields: {
    subscriptionId: u32,
    dispatchId: counter,
    attempt: u32,
    header: nullable(bytes),
    ranges: nullable(ranges(BATCH_RECORDS_MAX / 2, BATCH_RECORDS_MAX)),
    payload: bytes,
    afterCrash: addedLater(oneOf('unknown', 'started')),
    interruptions: addedLater(u32),
    topics: addedLater(topicsField),
    turns: addedLater(list(u32, BATCH_RECORDS_MAX)),
    isNearlyFull: addedLater(bool),
    clockMs: addedLater(counter),
    sinceClockMs: addedLater(counter),
    postponements: addedLater(list(counter, 2 * BATCH_RECORDS_MAX)),
    suspensions: addedLater(list(counter, 2 * BATCH_RECORDS_MAX)),
  },
}

/** Fields of BEGIN, in their order on the wire. */
export const BEGIN: PacketTable<BeginPacket> = {
  name: 'BEGIN',
  fields: { requestId: u32, subscriptionId: u32, messages: settled, isStored: bool },
}

/** Fields of SETTLE, in their order on the wire. */
export const SETTLE: PacketTable<SettlePacket> = {
  name: 'SETTLE',
  fields: {
    requestId: u32,
    subscriptionId: u32,
    outcome: oneOf('done', 'retry', 'dead', 'returned'),
    messages: settled,
    delayMs: nullable(integer(0, GROUP_DELAY_MS_MAX)),
    reason: nullable(message(GROUP_REASON_LENGTH_MAX)),
    details: addedLater(details),
    results: addedLater(list(jobResultField, SETTLE_RESULTS_MAX)),
    pauses: addedLater(oneOf('tenant', 'group')),
    canWait: addedLater(bool),
    lacksRoom: addedLater(bool),
    isUnstarted: addedLater(bool),
    only: addedLater(oneOf('pause', 'outcome')),
  },
}

/** Fields of SETTLED, in their order on the wire. */
export const SETTLED: PacketTable<SettledPacket> = {
  name: 'SETTLED',
  fields: {
    requestId: u32,
    late: nullable(ranges(ACK_RANGES_MAX, Number.MAX_SAFE_INTEGER)),
    dying: addedLater(ranges(ACK_RANGES_MAX, Number.MAX_SAFE_INTEGER)),
  },
}

/** Fields of WINDOW, in their order on the wire. */
export const WINDOW: PacketTable<WindowPacket> = {
  name: 'WINDOW',
  fields: { subscriptionId: u32, isFull: bool, open: u32 },
}

/** Fields of TRANSACT, in their order on the wire. */
export const TRANSACT: PacketTable<TransactPacket> = {
  name: 'TRANSACT',
  fields: {
    requestId: u32,
    acks: list(ack, TRANSACTION_BATCHES_MAX),
    batches: list(bytes, TRANSACTION_JOBS_MAX),
    isRepeated: addedLater(bool),
    call: addedLater(callField),
    ids: addedLater(list(nullable(batchIdsField), TRANSACTION_JOBS_MAX)),
    jobs: addedLater(list(nullable(batchJobsField), TRANSACTION_JOBS_MAX)),
    results: addedLater(list(jobResultField, SETTLE_RESULTS_MAX)),
    fence: addedLater(tokenField),
    isFollowUp: addedLater(bool),
    isUrgent: addedLater(bool),
    addedBy: addedLater(running),
    suspensions: addedLater(suspensionsField),
  },
}

/** Fields of TRANSACTED, in their order on the wire. */
export const TRANSACTED: PacketTable<TransactedPacket> = {
  name: 'TRANSACTED',
  fields: {
    requestId: u32,
    baseOffsets: list(offsetField<Offset>(), TRANSACTION_JOBS_MAX),
    epoch: integer<Epoch>(0, 0xffff_ffff),
    durability,
    duplicates: addedLater(list(duplicatesField, TRANSACTION_JOBS_MAX)),
    knownJobs: addedLater(knownJobsField),
    unapplied: addedLater(unappliedField),
  },
}
