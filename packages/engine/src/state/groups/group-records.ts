import type { GroupSettings } from '@gomq/protocol'
import { storedGroupSettings } from '@gomq/protocol'
import type { RecordFormats } from '../feature.js'
import {
  type FailedDelivery,
  fromStoredDeliveries,
  type StoredDeliveries,
  storedDeliveries,
} from './failed-attempts.js'
import { type GroupHistory, storedGroupFields, storedHistoryOf, storedPeriodsOf } from './group-history.js'
import type { TopicPeriod } from './topic-periods.js'

/** Control records of groups. */
export type GroupRecord =
  /**
   * Creates a group, or replaces its settings. A new group starts at the offset after this record, unless a later
   * `seekGroup` moves it.
   */
  | {
      readonly kind: 'group'
      readonly name: string
      readonly settings: GroupSettings
      readonly isPaused: boolean
      /** Missing: the group keeps its current history. */
      readonly history?: GroupHistory | undefined
      /** Given if the topics or priorities change. A progress record with the new positions follows. */
      readonly periods?: readonly TopicPeriod[]
    }
  /**
   * Moves the group to `position`. Messages from there on are dispatched as new. Messages below it count as done, but
   * dead ones stay dead. After a seek back, a progress record lists the unfinished ones again. With `isReset` a queue
   * forgets the `dedupeId`s below `position`, and HTTP leases free their places at once.
   */
  | { readonly kind: 'seekGroup'; readonly name: string; readonly position: number; readonly isReset?: boolean }
  | ({ readonly kind: 'groupProgress'; readonly name: string } & GroupProgress)
  | { readonly kind: 'forgetGroup'; readonly name: string }

/**
 * The progress of a group since its previous progress record. Each of the lists `opened`, `done`, `retries` and `dead`
 * sets the state of the messages in it. An offset is in at most one of these lists, so applying a part of the log twice
 * gives the same result.
 */
export interface GroupProgress {
  /**
   * One offset for each level (the topics with the same priority), highest priority first. The level's messages below
   * this offset are done, unless this record or an earlier one lists them in `opened`, `retries` or `dead`.
   */
  readonly positions: readonly number[]
  /** Messages that were dispatched and are not done. Two numbers for each half-open range of offsets. */
  readonly opened: readonly number[]
  /** Messages that are done. Two numbers for each half-open range of offsets. */
  readonly done: readonly number[]
  /**
   * Messages that wait, or have a lease. Three numbers each: the offset, and the `failures` and `dueMs` of a `Wait`.
   */
  readonly retries: readonly number[]
  /** For each message in `retries`, why it waits: see `reasonCodeOf`. Missing in records of releases before 0.5.0. */
  readonly reasons?: readonly number[]
  /**
   * Dead messages, which are not dispatched again. Two numbers each: the message's offset and its dead letter's offset.
   */
  readonly dead: readonly number[]
  /** Failed deliveries, to be shown to people. Missing: none. Earlier versions ignore this field. */
  readonly failed?: readonly FailedDelivery[]
  /** Messages that an operator has cancelled or discarded, as half-open ranges. Earlier versions ignore this field. */
  readonly cancelled?: readonly number[]
  /** Offsets of a queue's jobs that begin to die without a worker. Earlier versions ignore this field. */
  readonly abandoned?: readonly number[]
}

/** The on-disk format of each {@link GroupRecord}. */
export const GROUP_RECORDS: RecordFormats<GroupRecord> = {
  group: {
    type: 14,
    toBody: ({ name, settings, isPaused, history, periods }) => [
      name,
      storedGroupFields(settings, history, periods),
      isPaused,
    ],
    fromBody: ([name, fields, isPaused]) => {
      const history = storedHistoryOf(fields)
      const periods = storedPeriodsOf(fields)
      const settings = storedGroupSettings(fields)
      return { kind: 'group', name, settings, isPaused, ...(history && { history }), ...(periods && { periods }) }
    },
  },
  seekGroup: {
    type: 15,
    toBody: ({ name, position, isReset }) => (isReset ? [name, position, true] : [name, position]),
    fromBody: ([name, position, isReset]) => ({
      kind: 'seekGroup',
      name,
      position,
      ...(isReset === true && { isReset }),
    }),
  },
  groupProgress: {
    type: 16,
    toBody: ({ name, positions, opened, done, retries, dead, failed, reasons, cancelled, abandoned }) => {
      const body = [name, positions, opened, done, retries, dead]
      // Earlier versions read no nil in the place of the failed deliveries.
      if ((reasons ?? cancelled ?? abandoned) === undefined) return failed ? [...body, storedDeliveries(failed)] : body
      const lists = [storedDeliveries(failed ?? []), reasons ?? [], cancelled ?? []]
      return abandoned ? [...body, ...lists, abandoned] : [...body, ...lists]
    },
    fromBody: ([name, positions, opened, done, retries, dead, failed, reasons, cancelled, ...later]) => ({
      kind: 'groupProgress',
      name,
      positions,
      opened,
      done,
      retries,
      dead,
      ...optionalListsIn(failed, reasons, cancelled),
      ...(later.length > 0 && { abandoned: later.at(0)! }),
    }),
  },
  forgetGroup: {
    type: 17,
    toBody: ({ name }) => [name],
    fromBody: ([name]) => ({ kind: 'forgetGroup', name }),
  },
}

function optionalListsIn(
  stored: StoredDeliveries | undefined,
  reasons: readonly number[] | undefined,
  cancelled: readonly number[] | undefined,
): Pick<GroupProgress, 'failed' | 'reasons' | 'cancelled'> {
  return {
    ...(stored?.[1].length && { failed: fromStoredDeliveries(stored) }),
    ...(reasons?.length && { reasons }),
    ...(cancelled?.length && { cancelled }),
  }
}
