import { type Offset, PacketType } from '@gomq/protocol'
import type { EngineContext } from '../engine-context.js'
import type { ControlRecord } from '../state/control-record.js'
import type { KnownGroup } from '../state/groups/group-history.js'
import type { GroupProgress } from '../state/groups/group-records.js'
import type { Group } from '../state/groups/groups.js'
import type { GroupReadsPort } from './group-reads.js'
import { GroupTopics } from './group-topics.js'
import type { GroupWork } from './group-work.js'
import type { SettleAnswer } from './settling.js'
import { findUndelivered } from './undelivered.js'

const NOTHING_ELSE = { done: [], retries: [], dead: [] }

/** What {@link GroupRecords} needs from the groups. */
export interface GroupRecordsPort {
  readonly read: GroupReadsPort['read']
  /** The {@link GroupWork} of a group; undefined: this leader has not created it yet. */
  workOf(name: string): GroupWork | undefined
  /** Called when the progress record of the group has committed. */
  handleWritten(work: GroupWork): void
  /** Called when records that create, change or delete the group have committed. */
  handleChanged(name: string, records: readonly ControlRecord[]): void
}

/** Appends the control records of groups: their progress, and changes of the groups themselves. */
export class GroupRecords {
  /** Groups whose progress is not recorded yet. */
  readonly dirty: Set<GroupWork> = new Set()
  /**
   * Groups with a pending change, and the requests that wait for it. The progress of these groups is not recorded
   * meanwhile, because that would undo the change.
   */
  readonly changing: Map<string, (() => void)[]> = new Map()
  readonly #context: EngineContext
  readonly #port: GroupRecordsPort

  constructor(context: EngineContext, port: GroupRecordsPort) {
    this.#context = context
    this.#port = port
  }

  /** Whether a request must wait for a pending change of the group. If so, `again` is called afterwards. */
  defers(name: string, again: () => void): boolean {
    const waiting = this.changing.get(name)
    waiting?.push(again)
    return waiting !== undefined
  }

  /** Like {@link flush}, but does nothing while a batch is pending. The engine flushes after that batch commits. */
  flushIfIdle(nowMs: number): void {
    if (this.#context.queue.isEmpty) this.flush(nowMs)
  }

  /** Appends the unrecorded progress of all groups as one control batch. Members get their answers when it commits. */
  flush(nowMs: number): void {
    for (const { name } of this.dirty) if (!this.changing.has(name)) return void this.write([], nowMs)
  }

  /**
   * Appends the unrecorded progress in one atomic unit with `batches` and the records in `more`.
   * @returns the base offset of each batch
   */
  write(
    batches: readonly { readonly batch: Uint8Array; readonly topic: string }[],
    nowMs: number,
    onCommitted?: () => void,
    more: readonly ControlRecord[] = [],
  ): Offset[] {
    const { queue, send } = this.#context
    const answers: SettleAnswer[] = []
    const written: { readonly work: GroupWork; readonly record: ControlRecord & GroupProgress }[] = []
    for (const work of this.dirty) {
      if (this.changing.has(work.name)) continue
      this.dirty.delete(work)
      answers.push(...work.settling.takeAnswers())
      written.push({ work, record: { kind: 'groupProgress', name: work.name, ...work.messages.takeNotes() } })
    }
    const answer = () => {
      for (const { work, record } of written) {
        work.messages.handleWritten(record)
        this.#port.handleWritten(work)
      }
      for (const { connectionId, requestId, late } of answers)
        send(connectionId, { type: PacketType.SETTLED, requestId, late })
      onCommitted?.()
    }
    return queue.appendAtomic(batches, [...more, ...written.map(({ record }) => record)], nowMs, answer)
  }

  /**
   * Appends records that create, change or delete a group. Requests for the group wait meanwhile.
   * @param onCommitted  called when the records have committed
   */
  change(name: string, records: readonly ControlRecord[], nowMs: number, onCommitted?: () => void): void {
    const waiting = this.#hold(name, nowMs)
    this.#context.queue.appendControl(records, nowMs, () => {
      // Another change may be pending by now.
      if (this.changing.get(name) === waiting) this.changing.delete(name)
      for (const record of records)
        if (record.kind === 'group' && record.history) this.#context.options.outbox.groupChanged?.(name, record.history)
      this.#port.handleChanged(name, records)
      onCommitted?.()
      for (const run of waiting) run()
    })
  }

  /**
   * Changes the topics of a group whose levels are at different positions in the log. All levels move to the highest
   * position, and a record lists the skipped messages so that they are still handed out. If there are too many of them,
   * the topics stay unchanged.
   */
  changeTopics(
    group: Group,
    record: ControlRecord & { readonly kind: 'group' },
    nowMs: number,
    onCommitted: () => void,
  ): void {
    const { name, settings } = group
    const waiting = this.#hold(name, nowMs)
    const positions = this.#port.workOf(name)?.positions ?? group.positions
    const end = Math.max(...positions)
    const topics = new GroupTopics(settings)
    const backlogs = positions.map((position, level) => ({
      position,
      wants: (topic: string) => topics.levelOf(topic) === level,
    }))
    findUndelivered(this.#port.read, backlogs, end, (opened) => {
      const changing = this.changing.get(name)
      if (changing !== waiting) {
        // An operator has changed the group meanwhile: that change wins.
        if (changing !== undefined) changing.push(onCommitted, ...waiting)
        else for (const run of [onCommitted, ...waiting]) run()
        return
      }
      this.changing.delete(name)
      const { filters, priorities } = settings
      const records: readonly ControlRecord[] =
        opened === undefined
          ? [{ ...record, settings: { ...record.settings, filters, priorities } }]
          : [{ kind: 'groupProgress', name, positions: positions.map(() => end), opened, ...NOTHING_ELSE }, record]
      this.change(name, records, this.#context.delivery.nowMs, onCommitted)
      this.changing.get(name)!.push(...waiting)
    })
  }

  /**
   * Stops handing out messages and recording progress until the group has changed.
   * @returns the list for requests that wait for the change
   */
  #hold(name: string, nowMs: number): (() => void)[] {
    // The progress so far must come before the change in the log.
    const work = this.#port.workOf(name)
    if (work !== undefined) this.dirty.add(work)
    work?.messages.endAllLeases(nowMs)
    this.flush(nowMs)
    const waiting: (() => void)[] = []
    this.changing.set(name, waiting)
    return waiting
  }
}

/** The records that create a group at `position`. */
export function newGroupRecords(
  name: string,
  { settings, isPaused, history }: KnownGroup,
  position: number,
): readonly ControlRecord[] {
  return [
    { kind: 'group', name, settings, isPaused },
    { kind: 'seekGroup', name, position },
    // The history comes after `seekGroup`, because a seek clears `history.passedOver`: the offset of the first message
    // that the group does not get because it was stored before the group was created.
    { kind: 'group', name, settings, isPaused, history },
  ]
}
