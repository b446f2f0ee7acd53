import { filtersOverlap, isOfQueue, laneOf, selectsStored } from '@gomq/protocol'
import type { Requester } from '../requester.js'

/** The messages to erase. */
export interface Wanted {
  /** Missing if the broker goes on with an erasure by itself. */
  readonly requester?: Requester
  readonly filter: string
  readonly offsets: readonly number[] | undefined
  /** Gets a key as text, or its bytes in base64. Undefined: the messages are named by offset. */
  readonly isKey: ((key: string) => boolean) | undefined
  /** The hashes that a job with the key may have. */
  readonly jobHashes: readonly number[]
  /** Whether the errors of a group with these filters may be erased without their message. */
  mayManage(filters: readonly string[]): boolean
}

/** Whether an erasure's filter includes the topic. @param filter  a topic filter, or the group of a queue */
export function covers(filter: string, topic: string): boolean {
  return isOfQueue(filter) ? laneOf(topic) === filter : selectsStored(filter, topic)
}

/** Whether an erasure's filter includes a topic of a group with these filters. */
export function coversSome(filter: string, filters: readonly string[]): boolean {
  return filters.some((own) => (isOfQueue(own) ? covers(filter, own) : filtersOverlap(own, filter)))
}
