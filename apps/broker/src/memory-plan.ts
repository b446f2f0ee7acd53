import { VALUE_ELEMENTS_MAX } from '@gomq/protocol'
import { CLIENT_HISTORY_BYTES_MAX, JSON_ELEMENT_BYTES } from './limits.js'

const MIB: number = 1024 * 1024

/** Memory of a broker without clients, with space for its garbage. */
const IDLE_BYTES: number = 112 * MIB

/** The least memory for which a plan is made. With less, the broker gets the same plan, and may run out. */
export const MEMORY_BYTES_MIN: number = 192 * MIB

/** How the broker divides the memory of its process (docs/decisions/0062). Sizes are in bytes. */
export interface MemoryPlan {
  /** For the tables that clients fill: jobs, delayed messages, ids and others. */
  readonly budgetBytes: number
  /** For what is forgotten when it does not fit: remembered answers, errors, progress and names of publishers. */
  readonly notesBytesMax: number
  readonly tailCacheBytes: number
  readonly unsyncedBytesMax: number
  /** For the indexes of sealed segments. */
  readonly indexCacheBytes: number
  /** For the index of the active segment, which grows with its batches and topics. */
  readonly activeIndexBytesMax: number
  /** For the keys of one pass of compaction. */
  readonly compactionKeyBytes: number
  /** For what the cleaner remembers of the batches in sealed segments. */
  readonly digestCacheBytes: number
  /** For the history of clients. */
  readonly clientHistoryBytes: number
  /** For the new messages that all groups hold ready. */
  readonly groupsBufferBytesMax: number
  /** For the next messages of all tenants. */
  readonly tenantsBufferBytesMax: number
  /** For the incomplete frames of all native and MQTT clients. */
  readonly partialFramesBytesMax: number
  /** For the incomplete messages of all WebSocket clients. */
  readonly webSocketBytesMax: number
  /** For the bodies and answers of all HTTP requests. */
  readonly httpBytesMax: number
  /** The elements of one JSON body. */
  readonly requestElementsMax: number
  /** For the output that native and MQTT clients have not read yet. */
  readonly outputBytesMax: number
  /** For the topics whose matching subscriptions are cached, of all MQTT clients. */
  readonly topicCacheBytes: number
  /** For one count of the disk use by topic. */
  readonly censusBytesMax: number
  /** For the counts of dead letters by their kind of error, between two requests. */
  readonly deadTalliesBytesMax: number
}

/**
 * A third of what an idle broker leaves stays free, for garbage and job rows. Of the rest, tables get two thirds, and
 * notes, caches and buffers one. Their shares add up to more, because they are rarely all full.
 * @param memoryBytes  undefined: there is no limit
 */
export function memoryPlan(memoryBytes: number = Number.POSITIVE_INFINITY): MemoryPlan {
  const usable = ((Math.max(memoryBytes, MEMORY_BYTES_MIN) - IDLE_BYTES) * 2) / 3
  const part = (share: number, max = Number.POSITIVE_INFINITY) => Math.min(max, MIB * Math.ceil((share * usable) / MIB))
  return {
    budgetBytes: part(2 / 3),
    notesBytesMax: part(1 / 16),
    tailCacheBytes: part(1 / 24, 32 * MIB),
    unsyncedBytesMax: part(1 / 16, 64 * MIB),
    indexCacheBytes: part(1 / 32, 64 * MIB),
    activeIndexBytesMax: part(1 / 12),
    compactionKeyBytes: part(1 / 16, 64 * MIB),
    digestCacheBytes: part(1 / 32, 32 * MIB),
    clientHistoryBytes: part(1 / 32, CLIENT_HISTORY_BYTES_MAX),
    groupsBufferBytesMax: part(1 / 32, 32 * MIB),
    tenantsBufferBytesMax: part(1 / 16, 32 * MIB),
    partialFramesBytesMax: part(1 / 10, 256 * MIB),
    webSocketBytesMax: part(1 / 20, 64 * MIB),
    httpBytesMax: part(1 / 10, 256 * MIB),
    requestElementsMax: Math.min(VALUE_ELEMENTS_MAX, part(1 / 2) / JSON_ELEMENT_BYTES),
    outputBytesMax: part(1 / 10),
    topicCacheBytes: part(1 / 32),
    censusBytesMax: part(1 / 10, 128 * MIB),
    deadTalliesBytesMax: part(1 / 32, 32 * MIB),
  }
}
